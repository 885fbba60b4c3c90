// Drawing again without disturbing the user: what has not changed stays, and so does the keyboard's focus.

// Elements that only hold others. They stay, with their scroll position, while what they hold is exchanged.
const HOLDERS = "section, div, ul, ol, table, thead, tbody, .folded";
const FOCUSABLE = "a[href], button, summary, [tabindex]";

const isHolder = element => element.matches(HOLDERS) && element.childNodes.length === element.children.length;
const markups = new WeakMap();

/** As the element was made, whatever the user has unfolded in it since. */
function markupOf(element) {
    if (!markups.has(element)) {
        markups.set(element, element.outerHTML);
        if (isHolder(element)) [...element.children].forEach(markupOf);
    }
    return markups.get(element);
}

/** What the user has opened in an item is open in its next version. */
function keepOpen(old, element) {
    const title = details => details.firstElementChild.textContent;
    const open = [...old.querySelectorAll("details[open]:not(.folded)")].map(title);
    for (const details of element.querySelectorAll("details")) {
        if (open.includes(title(details))) details.open = true;
    }
}

/** For an element that the page lacks: a holder among the unused ones, brought up to date, or itself. */
function successor(element, unused) {
    const {id} = element.dataset, shell = isHolder(element) && element.cloneNode();
    const holder = shell && [...unused].find(old => isHolder(old) && old.cloneNode().isEqualNode(shell));
    if (!holder) {
        const mayBeOpen = id && element.querySelector("details");
        const former = mayBeOpen && [...unused].find(old => old.dataset.id === id);
        if (former) keepOpen(former, element);
        return element;
    }
    unused.delete(holder);
    markups.set(holder, markupOf(element));
    update(holder, [...element.children]);
    return holder;
}

/** Changes only what differs: a click on the rest is not lost, and a screen reader does not repeat it. */
export function update(parent, parts) {
    const elements = parts.flat(9).filter(Boolean), unused = new Set(parent.children), present = new Map();
    for (const old of unused) present.set(markupOf(old), [...present.get(markupOf(old)) || [], old]);
    const same = elements.map(element => (present.get(markupOf(element)) || []).shift());
    same.forEach(old => unused.delete(old));
    const next = elements.map((element, i) => same[i] || successor(element, unused));
    unused.forEach(old => old.remove());
    let place = parent.firstElementChild;
    for (const element of next) {
        if (element === place) place = place.nextElementSibling;
        else parent.insertBefore(element, place);
    }
}

/** What tells a link or a button from the others, and from its next version. */
function nameOf(element) {
    const item = element.closest("[data-id]");
    return [item && item.dataset.id, element.localName, element.dataset.key || element.getAttribute("href") ||
        element.getAttribute("aria-label") || element.textContent].join("\n");
}

/** Notes where the focus is. If it has been lost by the time that the returned function is called, it goes
 * to the same element, to its next version, or else to the one that has taken its place. */
export function bookmarkFocus() {
    const focused = document.activeElement, region = focused.closest("#page > :not(.columns), .columns > *");
    if (!region) return () => {};
    const all = () => [...region.querySelectorAll(FOCUSABLE)];
    const place = all().indexOf(focused), name = nameOf(focused);
    return () => {
        if (document.activeElement !== document.body) return;
        const present = all(), distance = element => Math.abs(present.indexOf(element) - place);
        const [namesake] = present.filter(element => nameOf(element) === name)
            .sort((a, b) => distance(a) - distance(b));
        const neighbour = present[Math.min(place, present.length - 1)];
        const target = focused.isConnected ? focused : namesake || neighbour;
        if (target) target.focus({preventScroll: true});
    };
}
