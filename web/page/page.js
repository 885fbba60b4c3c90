// The frame: login, what is shown by the address, keyboard.
import {h, session, post, sign, update} from "/dom.js";
import {cluster, age, stale, onChange, open, close} from "/cluster.js";
import {headline, counts} from "/headline.js";
import {showNow} from "/now.js";
import {showConfiguration} from "/configuration.js";
import {showDetail} from "/detail.js";
import {showHistory} from "/history.js";
import {showWhatIf} from "/whatif.js";

const views = {now: ["Now", showNow], "what-if": ["What if", showWhatIf], history: ["What happened", showHistory],
               configuration: ["Configuration", showConfiguration]};
const page = document.getElementById("page");
const main = h("main", {id: "main", tabindex: -1});
const detail = h("aside", {id: "detail", hidden: true, "aria-label": "Details"});
const status = h("div.status", {role: "status"});
const clusterName = h("strong.cluster"), ageWords = h("span.age"), footer = h("footer.hint");
let shown = null, peers = [];     // the other nodes, as last known

// ---- login ----

function showLogin(host) {
    const problem = h("p.problem", {role: "alert"});
    const button = h("button.primary", "Log in");
    const user = h("input", {name: "user", autocomplete: "username", required: true, autocapitalize: "none"});
    const password = h("input", {name: "password", type: "password", autocomplete: "current-password", required: true});
    const submit = async event => {
        event.preventDefault();
        button.disabled = true;
        problem.textContent = "";
        try {
            await post("/login", user.value + "\n" + password.value);
            await start();
        } catch (error) {
            problem.textContent = error.message;
            button.disabled = false;
            password.select();
        }
    };
    page.replaceChildren(h("form.login", {submit},
        h("img", {src: "/icon.svg", alt: "", width: 40, height: 40}),
        h("h1", location.hostname),
        h("label", "User", user), h("label", "Password", password), problem, button,
        h("p.hint", "For members of the group haclient on this machine.")));
    user.focus();
}

// ---- the frame ----

function frame() {
    const tabs = Object.entries(views).map(([key, [title]]) => h("a", {href: "#" + key}, title));
    const leave = async () => { close(); await post("/logout", ""); location.reload(); };
    page.replaceChildren(
        h("header.top", h("a.skip", {href: "#main", click: event => { event.preventDefault(); main.focus(); }}, "To the content"),
            h("img", {src: "/icon.svg", alt: "", width: 24, height: 24}), clusterName, h("nav", tabs),
            h("span.user", ageWords, h("span.who", session.user + " on " + session.host), h("button.plain", {click: leave}, "Log out"))),
        status, h("div.columns", main, detail), footer);
    showStatus();
}

/** Links to this page on the other nodes, in the domain by which this one was reached. */
function otherNodes() {
    const domain = location.hostname.startsWith(session.host + ".") ? location.hostname.slice(session.host.length) : "";
    return peers.map(name => {
        const url = new URL("/", location);
        url.hostname = name.includes(".") ? name : name + domain;
        return [" ", h("a", {href: url.href}, name)];
    });
}

function showAge() {
    const seconds = Math.floor(age() / 1000);
    ageWords.textContent = cluster ? "Data " + (seconds < 120 ? seconds + " s" : Math.floor(seconds / 60) + " min") + " old" : "";
}

function showStatus() {
    const lost = stale() && Boolean(cluster), known = !lost && cluster?.up;
    const [state, words, more] = !lost ? headline(cluster) : ["stale", "No answer from " + session.host + ": the state of the cluster is unknown",
        "What you see is from " + new Date(Date.now() - age()).toLocaleTimeString() + "."];
    const signs = {good: "started", working: "working", bad: "failed", warning: "warning", stale: "unknown"};
    if (cluster?.up) {
        peers = cluster.nodes.filter(node => node.type === "member" && node.id !== cluster.self).map(node => node.name);
        clusterName.textContent = cluster.name;
    }
    page.classList.toggle("old", lost);
    status.className = "status " + state;
    update(status, [sign(signs[state]), h("strong", words), h("span", more),
        known && cluster.whole && cluster.quorate ? h("span.counts", counts(cluster).map(([kind, n, word]) => h("span.badge." + kind, n + " " + word)))
            : h("span.others", !known && peers.length > 0 && ["Look at", otherNodes()])]);
    update(footer, [h("span", session.version + " on " + session.host + "."),
        h("span.others", peers.length > 0 && [" This page on", otherNodes()])]);
    document.title = (state === "good" ? "" : state === "bad" ? "✕ " : "! ") + words + (clusterName.textContent && " – " + clusterName.textContent);
    showAge();
}

/** #VIEW or #VIEW/service/ID or #VIEW/node/NAME */
function address() {
    const [view, kind, ...id] = location.hash.slice(1).split("/");
    return {view: views[view] ? view : "now", kind, id: decodeURIComponent(id.join("/"))};
}

export function show() {
    showStatus();
    if (!cluster) return;
    const {view, kind, id} = address();
    const changed = shown !== view;
    shown = view;
    for (const tab of document.querySelectorAll("nav a")) {
        tab.toggleAttribute("aria-current", tab.getAttribute("href") === "#" + view);
    }
    if (changed) main.replaceChildren();
    if (!cluster.up && view !== "history") {     // nothing to show; what was saved here can still be read
        main.replaceChildren();
        detail.hidden = true;
        shown = null;
        return;
    }
    views[view][1](main, changed);
    showDetail(detail, kind, id, view);
}

async function start() {
    const answer = await fetch("/session");
    if (!answer.ok) {
        showLogin();
        return;
    }
    [session.secret, session.user, session.host, session.version] = (await answer.text()).split("\n");
    frame();
    open();
}

onChange(show);
setInterval(showAge, 1000);
addEventListener("hashchange", show);
addEventListener("keydown", event => {
    if (event.target.matches("input, select, textarea") || event.ctrlKey || event.metaKey || event.altKey) return;
    const number = "1234".indexOf(event.key);
    if (event.key === "/") {
        document.querySelector("input[type=search]")?.focus();
        event.preventDefault();
    } else if (event.key === "Escape" && address().kind && !document.querySelector("dialog[open]")) {
        location.hash = "#" + address().view;
    } else if (number >= 0 && event.key) {
        location.hash = "#" + Object.keys(views)[number];
    }
});
start();
