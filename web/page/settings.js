// Any element of the configuration, to be read. A few have a shorter form, but none loses anything.
import {h} from "/dom.js";

export const get = (element, name) => element.getAttribute(name) || "";
export const children = (parent, selector) => [...parent.children].filter(child => child.matches(selector));

// The attributes whose values are written first, and without their names
const LEADING = {
    expression: ["attribute", "operation", "value"], op: ["name"], resource_ref: ["id"], obj_ref: ["id"],
    role: ["id"],
};
const INLINE = "nvpair, expression, resource_ref, obj_ref, role";
const NAMED = "template, tag";

let everyId = false;
const references = new WeakMap();

export function showEveryId(wanted) {
    everyId = wanted;
}

/** Most ids say nothing. Those that something refers to are always shown. */
function hasTellingId(element) {
    const whole = element.ownerDocument;
    if (!references.has(whole)) {
        references.set(whole, new Set([...whole.querySelectorAll("[id-ref], [reference], [ref]")]
            .flatMap(other => ["id-ref", "reference", "ref"].map(name => get(other, name)))));
    }
    return everyId || element.matches(NAMED) || references.get(whole).has(get(element, "id"));
}

const setting = (name, value) => h("code", h("span.soft", name + "="), value);

/** told: the names of those that are shown in another way. */
export function attributes(element, ...told) {
    return [...element.attributes]
        .filter(({name}) => !told.includes(name) && (name !== "id" || hasTellingId(element)))
        .map(({name, value}) => setting(name, value));
}

/** The attributes and the children, without the element's own name. */
export function contents(element, ...told) {
    const joint = element.localName === "rule" && (get(element, "boolean-op") || "and");
    return [attributes(element, ...told),
            [...element.children].map((child, i) => [joint && i > 0 && h("code.soft", joint), shown(child)])];
}

/** [what stands first, the attributes that are in it] */
function head(element) {
    if (element.matches("nvpair[name][value]")) {
        return [setting(get(element, "name"), get(element, "value")), ["name", "value"]];
    }
    const leading = (LEADING[element.localName] || []).filter(name => element.hasAttribute(name));
    return leading.length > 0 ? [h("code.first", leading.map(name => get(element, name)).join(" ")), leading]
        : [h("span.tag", element.localName), []];
}

export function shown(element) {
    const [first, told] = head(element);
    return h(element.matches(INLINE) ? "span.pair" : "div.element", {"data-tag": element.localName},
             first, contents(element, ...told));
}

/** For an element under a title that says what it is. */
export const untitled = element => h("div.set", {"data-tag": element.localName}, contents(element));
