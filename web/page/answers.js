// What a page shows besides the feed is the answer of a command. Each answer knows the state of the cluster
// for which it was asked. After a change it is marked as old, and asked for again.
import {h, run} from "/dom.js";
import {redraw, stale} from "/cluster.js";
import {update} from "/redraw.js";

const GATHER_MS = 200;        // changes come in bursts
const REST = 4;               // after a command, wait this many times as long as it took
const LEAST_REST_MS = 1000;
const KEEP_MS = 60e3;         // time alone changes an answer, too: rules have dates, and failures expire
const KEEP_FAILURE_MS = 10e3;

export const NEEDS_ALL = "This cannot be known, because access control hides a part of the cluster from you.";

const inquiries = new Map();  // by command: {words, read, answer, asking, oldSince, restsUntil, timer}
const wanted = new Set();     // those that the page has used since it began to be drawn

/** crm_verify fails if the configuration has errors, and has a result all the same. */
async function answerTo({words, read}) {
    const result = await run(...words).catch(error => ({xml: error.xml, problem: error.message}));
    try {
        return {value: read(result), problem: result.problem};
    } catch (error) {
        return {value: null, problem: result.problem || "The answer cannot be read: " + error.message};
    }
}

async function ask(inquiry, state) {
    const begin = performance.now();
    inquiry.asking = true;
    const answer = await answerTo(inquiry), end = performance.now();
    Object.assign(inquiry, {asking: false, oldSince: null, answer: {...answer, state, begin},
                            restsUntil: end + Math.max(LEAST_REST_MS, REST * (end - begin))});
    redraw();
}

/** When the command is to be run next. */
function due({answer, oldSince, restsUntil}) {
    if (!answer) return 0;
    const expires = answer.begin + (answer.value ? KEEP_MS : KEEP_FAILURE_MS);
    return Math.max(restsUntil, oldSince === null ? expires : oldSince + GATHER_MS);
}

function keepCurrent(inquiry, state) {
    const now = performance.now();
    if (inquiry.answer && inquiry.answer.state !== state && inquiry.oldSince === null) inquiry.oldSince = now;
    clearTimeout(inquiry.timer);
    if (inquiry.asking || stale()) return;
    if (due(inquiry) <= now) ask(inquiry, state);
    else inquiry.timer = setTimeout(redraw, due(inquiry) - now);
}

/** The latest answer of a command: {value, problem, old}. The page is drawn again when another comes.
 * state: changes with all that the answer depends on. read: makes the value of the result of run(). */
export function follow(words, state, read = ({xml, problem}) => problem ? null : xml) {
    const key = words.join("\n");
    if (!inquiries.has(key)) inquiries.set(key, {words, read, answer: null, oldSince: null});
    const inquiry = inquiries.get(key);
    wanted.add(key);
    keepCurrent(inquiry, state);
    return {value: null, ...inquiry.answer, old: inquiry.oldSince !== null};
}

/** Draws the whole page, and forgets the answers that it no longer has. Without a server, none could be had again. */
export function withAnswers(draw) {
    wanted.clear();
    draw();
    for (const [key, inquiry] of inquiries) {
        if (wanted.has(key) || stale()) continue;
        clearTimeout(inquiry.timer);
        inquiries.delete(key);
    }
}

/** For how many ms the oldest answer on the page has been out of date. */
export function answersAge() {
    const old = [...inquiries.values()].filter(inquiry => inquiry.oldSince !== null);
    return Math.max(0, ...old.map(inquiry => performance.now() - inquiry.oldSince));
}

function renewNow() {
    inquiries.forEach(inquiry => { inquiry.restsUntil = 0; });
    redraw();
}

/** An element for showAnswer(). */
export const answerPlace = () => h("div.answer", h("div.content"), h("p.outdated", {hidden: true},
    "Out of date: the cluster has changed. ", h("button.more", {click: renewNow}, "Renew now")));

const drawnFrom = new WeakMap();

/** How every answer is shown. waiting: the words until the first one has come. draw: makes elements of its
 * value. That can take long, so it is done only if the answer or one of the further inputs differs. */
export function showAnswer(place, {value, problem, old}, waiting, draw, ...further) {
    const words = problem || (waiting && stale() ? "Not known, since the server does not answer." : waiting);
    const inputs = [value, value ? problem : words, ...further], before = drawnFrom.get(place);
    place.classList.toggle("behind", old);
    place.lastChild.hidden = !old;
    if (before && inputs.every((input, i) => input === before[i])) return;
    drawnFrom.set(place, inputs);
    update(place.firstChild, [value ? draw(value) : h(problem ? "p.problem" : "p.soft", words)]);
}
