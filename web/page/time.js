// Times, all in the zone of the node that serves the page. The cluster's own sentences have theirs in that
// zone, and so have its logs and the rules of the configuration.

let zone = {name: "", offset: 0, rules: null};

function offsetBy(rules, at) {
    const [, minus, hours, minutes] = /GMT(?:\+|(.))?(\d\d)?:?(\d\d)?/.exec(rules.format(at * 1000));
    return (minus ? -60 : 60) * (60 * Number(hours || 0) + Number(minutes || 0));
}

/** null if the browser does not know the zone. */
function rulesOf(name) {
    try {
        return new Intl.DateTimeFormat("en", {timeZone: name, timeZoneName: "longOffset"});
    } catch {
        return null;
    }
}

/** offset: the present one, in seconds. It holds for all times if the name is of no use. */
export function setZone(name, offset) {
    const rules = rulesOf(name), agrees = rules !== null && offsetBy(rules, Date.now() / 1000) === offset;
    zone = agrees ? {name, offset, rules} : {name: "", offset, rules: null};
}

/** Here and below, a time is in epoch seconds. */
export const offsetAt = at => zone.rules ? offsetBy(zone.rules, at) : zone.offset;

function offsetText(offset) {
    const size = new Date(Math.abs(offset) * 1000).toISOString().slice(11, 16);
    return offset === 0 ? "UTC" : "UTC" + (offset < 0 ? "-" : "+") + size;
}

/** "Europe/Berlin (UTC+01:00)" */
export function zoneText() {
    const offset = offsetText(zone.offset);
    return zone.name && !zone.name.endsWith("UTC") ? zone.name + " (" + offset + ")" : offset;
}

/** A function that writes a time with these options of Intl.DateTimeFormat. */
export function timeFormat(options) {
    const format = new Intl.DateTimeFormat(undefined, {...options, hourCycle: "h23", timeZone: "UTC"});
    return at => format.format((at + offsetAt(at)) * 1000);
}

const TIME = {hour: "2-digit", minute: "2-digit", second: "2-digit"};
const timeOnly = timeFormat(TIME), withDate = timeFormat({...TIME, day: "numeric", month: "short"});
const dayNumber = at => Math.floor((at + offsetAt(at)) / 86400);

export const dayText = timeFormat({weekday: "long", day: "numeric", month: "long"});

/** With the date, unless `known` is of the same day. */
export const timeText = (at, known = at) => (dayNumber(at) === dayNumber(known) ? timeOnly : withDate)(at);

/** For a time that stands alone: with the zone, and with the date unless it is today. */
export const momentText = at => timeText(at, Date.now() / 1000) + " " + offsetText(offsetAt(at));

/** Of a time that crm_mon has written in ISO 8601; NaN for any other text. */
export function timeOf(text) {
    return /^\d{4}-/.test(text) ? new Date(text.replace(" ", "T").replace(" ", "")) / 1000 : NaN;
}

/** A time that crm_mon has written. Where it has named no zone, it has used the node's. */
export const clock = text => isNaN(timeOf(text)) ? text || "" : momentText(timeOf(text));
