// Small helpers: elements (whose text is always text), and the server.

/** h("a.quiet", {href: "/"}, "text", element...): an element; functions in the properties are listeners. */
export function h(selector, ...rest) {
    const [name, ...classes] = selector.split(".");
    const element = document.createElement(name || "div");
    if (classes.length) element.className = classes.join(" ");
    for (const part of rest.flat(9)) {
        if (part === null || part === undefined || part === false) continue;
        if (typeof part === "object" && !(part instanceof Node)) {
            for (const [key, value] of Object.entries(part)) {
                if (typeof value === "function") element.addEventListener(key, value);
                else if (value !== null && value !== undefined && value !== false) {
                    element.setAttribute(key, value === true ? "" : value);
                }
            }
        } else {
            element.append(part);
        }
    }
    return element;
}

/** One of the signs drawn in index.html; the words are for those who do not see it. */
export function sign(name, words) {
    const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
    const use = document.createElementNS("http://www.w3.org/2000/svg", "use");
    svg.setAttribute("class", "sign " + name);
    svg.setAttribute("role", "img");
    if (words) svg.setAttribute("aria-label", words);
    else svg.setAttribute("aria-hidden", "true");
    use.setAttribute("href", "#" + name);
    svg.append(use);
    return svg;
}

export const session = {secret: "login", user: "", host: "", version: ""};

/** Loads the page again, which then shows the login form with these words. */
export function backToLogin(why = "Your session has ended: its 12 hours are over, the server was restarted, or your account has changed.") {
    history.replaceState({why}, "");
    location.reload();
}

export async function post(path, body) {
    const answer = await fetch(path, {method: "POST", body, headers: {"X-Session": session.secret}});
    const text = await answer.text();
    if (!answer.ok) {
        const error = new Error(text || answer.statusText);
        error.status = answer.status;
        if (answer.status === 401 && path !== "/login") backToLogin();
        throw error;
    }
    return text;
}

async function execute(words) {
    const text = await post("/run", words.join("\n"));
    const end = text.lastIndexOf("\0");
    const [status, ...errors] = text.slice(end + 1).split("\n");
    return {printed: text.slice(0, Math.max(end, 0)), status, errors};
}

/** The result of one of the server's commands for quorate. Without one, there is only a message that says why. */
export async function quorate(...words) {
    try {
        const {printed, status, errors} = await execute(words);
        return printed ? JSON.parse(printed) : {message: errors.join("\n").trim() || "The command ended with status " + status + "."};
    } catch (error) {
        return {message: "The server's answer is missing: " + error.message};
    }
}

/** Run one of the server's other commands: {xml, text, errors}. Throws what a user can read. */
export async function run(...words) {
    const {printed, status, errors} = await execute(words);
    const xml = printed.trimStart().startsWith("<")
        ? new DOMParser().parseFromString(printed, "text/xml").documentElement : null;
    const said = [...(xml?.querySelectorAll("status errors error") ?? [])].map(e => e.textContent);
    const problem = [...said, ...errors].join("\n").trim();
    if (Number(status) !== 0) throw Object.assign(new Error(problem || "The command ended with status " + status + "."), {xml});
    return {xml, errors: problem, text: printed};
}

export const plural = (n, one, many = one + "s") => n + " " + (n === 1 ? one : many);

/** "a, b and c" */
export function listed(words) {
    return words.length < 2 ? words.join("") : words.slice(0, -1).join(", ") + " and " + words.at(-1);
}

const MOST_NAMED = 6;

/** "a, b, c and 12 more" */
export function few(words) {
    return listed(words.length > MOST_NAMED
        ? [...words.slice(0, MOST_NAMED - 1), words.length - MOST_NAMED + 1 + " more"] : words);
}

/** Lists of the items that have the same key, in the order of their first ones. */
export function alike(items, key) {
    const groups = new Map();
    for (const item of items) (groups.get(key(item)) ?? groups.set(key(item), []).get(key(item))).push(item);
    return [...groups.values()];
}

const unfolded = new Set();
const contents = new Map();   // by name, the latest: a closed element stays on the page while its content changes

/** What content() gives, behind a summary. It is made when it is opened, and stays open by its name. */
export function folded(name, summary, content) {
    const open = unfolded.has(name);
    const toggle = ({target}) => {
        if (target.open === unfolded.has(name)) return;
        unfolded[target.open ? "add" : "delete"](name);
        if (target.open) target.append(h("div", contents.get(name)()));
        else target.lastChild.remove();
    };
    contents.set(name, content);
    return h("details.folded", {open, toggle, "data-name": name}, h("summary", summary), open && h("div", content()));
}

const failures = {monitor: "failed its check", asyncmon: "was reported as failed", migrate_to: "failed to migrate",
                  migrate_from: "failed to arrive", "reload-agent": "failed to reload"};

export const failureWords = task => failures[task] ?? "failed to " + task;

export function lasting(ms) {
    if (ms < 1000) return Math.round(ms) + " ms";
    if (ms < 100e3) return (ms / 1000).toFixed(1) + " s";
    return Math.round(ms / 60e3) + " min";
}
