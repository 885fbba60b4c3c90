// The frame: login, what is shown by the address, keyboard.
import {h, session, post, sign, backToLogin} from "/dom.js";
import {answersAge, withAnswers} from "/answers.js";
import {cluster, age, stale, onChange, open, close} from "/cluster.js";
import {headline, counts} from "/headline.js";
import {showNow} from "/now.js";
import {showConfiguration} from "/configuration.js";
import {showDetail} from "/detail.js";
import {showHistory} from "/history.js";
import {bookmarkFocus, update} from "/redraw.js";
import {momentText, zoneText} from "/time.js";
import {showWhatIf} from "/whatif.js";

const views = {now: ["Now", showNow], "what-if": ["What if", showWhatIf], history: ["What happened", showHistory],
               configuration: ["Configuration", showConfiguration]};
const page = document.getElementById("page");
const main = h("main", {id: "main", tabindex: -1});
const detail = h("aside", {id: "detail", hidden: true, "aria-label": "Details"});
const status = h("div.status", {role: "status"});
const leaving = h("p.note.leaving", {role: "alert", hidden: true});
const clusterName = h("strong.cluster"), ageWords = h("span.age"), footer = h("footer.hint");
let shown = null, peers = [];     // the other nodes, as last known

// ---- login ----

// The tabs of a browser share one session, so a login or a logout in one ends the session that the others show.
const otherTabs = new BroadcastChannel("session");
otherTabs.addEventListener("message", ({data}) => {
    if (!session.user) return;
    close();
    backToLogin(data);
});

function showLogin() {
    const why = history.state?.why;
    history.replaceState(null, "");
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
            otherTabs.postMessage("You have logged in again in another tab.");
            await start();
        } catch (error) {
            problem.textContent = error.status ? error.message : location.hostname + " does not answer. Check the network, and try again.";
            button.disabled = false;
            password.select();
        }
    };
    page.replaceChildren(h("form.login", {submit},
        h("img", {src: "/icon.svg", alt: "", width: 40, height: 40}),
        h("h1", location.hostname), why && h("p.note", {role: "status"}, why),
        h("label", "User", user), h("label", "Password", password), problem, button,
        h("p.hint", "For members of the group haclient on this machine.")));
    user.focus();
}

// ---- the frame ----

/** The events end first, or their end would be taken for that of the session. */
async function logOut() {
    const say = words => Object.assign(leaving, {hidden: false, textContent: words});
    say("Logging out. Your session is open until " + session.host + " answers.");
    close();
    try {
        await post("/logout", "");
        otherTabs.postMessage("You have logged out in another tab.");
        backToLogin("You have logged out.");
    } catch (error) {
        say("You are not logged out: " + session.host + " has not answered, so your session is still open. Try again, or delete this site's cookie.");
        open();
    }
}

function frame() {
    const tabs = Object.entries(views).map(([key, [title]]) => h("a", {href: "#" + key}, title));
    page.replaceChildren(
        h("header.top", h("a.skip", {href: "#main", click: event => { event.preventDefault(); main.focus(); }}, "To the content"),
            h("img", {src: "/icon.svg", alt: "", width: 24, height: 24}), clusterName, h("nav", tabs),
            h("span.user", ageWords, h("span.who", session.user + " on " + session.host), h("button.plain", {click: logOut}, "Log out"))),
        leaving, status, h("div.columns", main, detail), footer);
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
    const seconds = Math.floor(Math.max(age(), answersAge()) / 1000);
    ageWords.textContent = cluster ? "Data " + (seconds < 120 ? seconds + " s" : Math.floor(seconds / 60) + " min") + " old" : "";
}

function showStatus() {
    const lost = stale() && Boolean(cluster), known = !lost && cluster?.up;
    const [state, words, more] = !lost ? headline(cluster) : ["stale", "No answer from " + session.host + ": the state of the cluster is unknown",
        "What you see is from " + momentText((Date.now() - age()) / 1000) + "."];
    const signs = {good: "started", working: "working", bad: "failed", warning: "warning", stale: "unknown"};
    if (cluster?.up) {
        peers = cluster.nodes.filter(node => node.kind === "cluster" && node.id !== cluster.self).map(node => node.name);
        clusterName.textContent = cluster.name;
    }
    page.classList.toggle("old", lost);
    status.className = "status " + state;
    update(status, [sign(signs[state]), h("strong", words), h("span", more),
        known && !cluster.partial && cluster.quorate ? h("span.counts", counts(cluster).map(([kind, n, word]) => h("span.badge." + kind, n + " " + word)))
            : h("span.others", !(known && cluster.quorate) && peers.length > 0 && ["Look at", otherNodes()])]);
    update(footer, [h("span", session.version + " on " + session.host + "." + (cluster ? " Times are in its zone, " + zoneText() + "." : "")),
        h("span.others", peers.length > 0 && [" This page on", otherNodes()])]);
    document.title = (state === "good" ? "" : state === "bad" ? "✕ " : "! ") + words + (clusterName.textContent && " – " + clusterName.textContent);
    showAge();
}

/** An address that somebody has typed may have a % that stands for itself. */
function decoded(text) {
    try {
        return decodeURIComponent(text);
    } catch {
        return text;
    }
}

/** #VIEW or #VIEW/service/ID or #VIEW/node/NAME; a view may keep its filter after a "?" */
function address() {
    const [view, kind, ...id] = location.hash.slice(1).split("?")[0].split("/");
    return {view: Object.hasOwn(views, view) ? view : "now", kind, id: decoded(id.join("/"))};
}

function draw() {
    showStatus();
    if (!cluster) return;
    const {view, kind, id} = address();
    const changed = shown !== view;
    shown = view;
    for (const tab of document.querySelectorAll("nav a")) {
        tab.ariaCurrent = tab.getAttribute("href") === "#" + view ? "page" : null;
    }
    if (changed && main.contains(document.activeElement)) main.focus({preventScroll: true});
    if (changed) main.replaceChildren();
    if (changed) scrollTo(0, 0);
    if (!cluster.up && view !== "history") {     // nothing to show; what was saved here can still be read
        main.replaceChildren();
        detail.hidden = true;
        shown = null;
        return;
    }
    views[view][1](main, changed);
    showDetail(detail, kind, id, view);
}

function show() {
    const refocus = bookmarkFocus();
    withAnswers(draw);
    refocus();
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
// A row that gets the focus is scrolled into view, and must not end up under the table's header.
addEventListener("focusin", ({target}) => {
    const frame = target.closest?.(".scroll");
    if (frame) frame.style.scrollPaddingTop = target.closest("thead") ? "" : frame.querySelector("thead").offsetHeight + 8 + "px";
});
addEventListener("keydown", event => {
    const isTaken = event.target.matches("input:not([type=checkbox]), select, textarea") || document.querySelector("dialog[open]");
    if (isTaken || event.ctrlKey || event.metaKey || event.altKey) return;
    const number = "1234".indexOf(event.key);
    if (event.key === "/") {
        document.querySelector("input[type=search]")?.focus();
        event.preventDefault();
    } else if (event.key === "Escape" && address().kind) {
        location.hash = "#" + address().view;
    } else if (number >= 0 && event.key) {
        location.hash = "#" + Object.keys(views)[number];
    }
});
start();
