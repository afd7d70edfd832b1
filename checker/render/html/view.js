"use strict";
// Code that reports and the explorer share: elements, the picture of a state, and stories.

/** An element. Every text becomes text, whatever it holds. Attributes that begin with "on" are event listeners. */
function element(name, attributes, ...children) {
  return filled(document.createElement(name), attributes, children);
}

// The browser knows the name of this namespace, so the page needs no address.
const SVG = new DOMParser().parseFromString("<svg/>", "text/html").body.firstChild.namespaceURI;

/** An SVG element. */
function shape(name, attributes, ...children) {
  return filled(document.createElementNS(SVG, name), attributes, children);
}

function filled(made, attributes, children) {
  for (const [key, value] of Object.entries(attributes || {})) {
    if (key.startsWith("on")) made.addEventListener(key.slice(2), value);
    else if (value !== false && value !== null && value !== undefined) made.setAttribute(key, value === true ? "" : value);
  }
  made.append(...children.flat(Infinity).filter((child) => child || child === 0));
  return made;
}

/** Such as 10s, 2m10 or 1h05. */
function duration(seconds) {
  if (seconds < 60) return `${seconds}s`;
  const [large, small, unit] = seconds < 3600
    ? [Math.floor(seconds / 60), seconds % 60, "m"]
    : [Math.floor(seconds / 3600), Math.floor((seconds % 3600) / 60), "h"];
  return `${large}${unit}${small ? String(small).padStart(2, "0") : ""}`;
}

const MOST_LINES = 8;

/** Headings with their lines; many of them are folded. */
function factList(facts) {
  const paragraph = (line) => element("p", { class: line.startsWith(" ") && "inner" }, line.trim());
  const rows = facts.filter(([, lines]) => lines.length).map(([heading, lines]) => [
    element("dt", null, heading),
    element("dd", null, lines.length <= MOST_LINES ? lines.map(paragraph)
      : element("details", null, element("summary", null, `${lines.length} lines`), lines.map(paragraph))),
  ]);
  return rows.length ? element("dl", { class: "facts" }, rows) : null;
}

/** Code with a button that copies `text`, unless that is empty. */
function copyable(shown, text = shown) {
  const code = element("pre", { tabindex: 0 }, element("code", null, shown));
  const button = element("button", { type: "button", class: "copy", onclick: copy }, "Copy");
  function copy() {
    const done = navigator.clipboard ? navigator.clipboard.writeText(text) : Promise.reject();
    done.then(() => { button.textContent = "Copied"; }, select);
    setTimeout(() => { button.textContent = "Copy"; }, 2000);
  }
  /** Without access to the clipboard, only what is on the page can be copied. */
  function select() {
    code.firstChild.textContent = text;
    getSelection().selectAllChildren(code);
    button.textContent = document.execCommand("copy") ? "Copied" : "Selected";
  }
  return element("div", { class: "copyable" }, code, text ? button : null);
}

// ---------------------------------------------------------------- states

/** The state after each frame: frames hold only what is new. */
function statesOf(frames) {
  let state = {};
  return frames.map((frame) => {
    state = { ...state, ...frame.state };
    for (const key of frame.gone) delete state[key];
    return state;
  });
}

const isPicture = (state) => Object.values(state).some((value) => value !== null && typeof value === "object");
const same = (one, other) => JSON.stringify(one) === JSON.stringify(other);

/** A state, with what differs from the one before. shown: the keys that matter, null for all. menu: more for a node or pod. */
function drawState(state, before, shown, menu) {
  return isPicture(state) ? drawPicture(state, before, shown, menu) : drawFields(state, before, shown);
}

// A cluster: Services, workloads and nodes, each with its real state beside the one that kubectl reports.

function drawPicture(state, before, shown, menu = () => null) {
  const groups = {};
  for (const [key, thing] of Object.entries(state)) {
    const slash = key.indexOf("/");
    const changed = before && !same(thing, before[key]);
    if (!shown || shown.has(key)) (groups[key.slice(0, slash)] ||= []).push([key.slice(slash + 1), thing, changed, before && before[key]]);
  }
  const { Nodes: nodes = [], ...others } = groups;
  return element("div", { class: "picture" },
    Object.entries(others).map(([heading, things]) => element("div", { class: "strip" },
      element("h4", null, heading), drawLines(things))),
    element("ul", { class: "nodes", "aria-label": "Nodes" }, nodes.map((node) => drawNode(node, menu))));
}

function says(thing) {
  if (!thing.reported) return null;
  const words = thing.unnoticed ? "kubectl still says " : "kubectl says ";
  return element("span", { class: thing.unnoticed ? "says unnoticed" : "says" }, words,
    element("q", null, thing.reported.split(",").flatMap((word, n) => (n ? [",", element("wbr"), word] : [word]))));
}

const MOST_LINES_OF_STRIP = 6, MOST_NAMED = 12;

/** Services or workloads. In a long list, healthy and unchanged ones are folded. */
function drawLines(things) {
  const matters = things.filter(([, thing, changed]) => changed || thing.grade !== "good");
  const fine = things.filter((each) => !matters.includes(each));
  if (things.length <= MOST_LINES_OF_STRIP || fine.length < 2) return element("ul", null, things.map(drawLine));
  const states = new Set(fine.map(([, thing]) => thing.really));
  const summary = `${fine.length}${matters.length ? " others" : ""}: ${states.size === 1 ? [...states][0] : "all well"}`;
  const named = fine.slice(0, MOST_NAMED).map(([name]) => name).join(", ") + (fine.length > MOST_NAMED ? ", …" : "");
  return element("div", null, element("ul", null, matters.map(drawLine)),
    element("details", { class: "fine" }, element("summary", null, summary, element("span", null, named)), element("ul", null, fine.map(drawLine))));
}

function drawLine([name, thing, changed]) {
  return element("li", { class: `thing ${thing.grade}${changed ? " changed" : ""}` },
    element("strong", null, name), " ", element("span", { class: "really" }, thing.really), " ", says(thing));
}

function drawNode([name, thing, changed, before], menu) {
  const known = new Map(((before && before.pods) || []).map((pod) => [pod.name, pod]));
  const own = ({ pods, ...rest }) => rest;
  const itself = changed && before && !same(own(thing), own(before));
  const pods = (thing.pods || []).map((pod) => element("li",
    { class: `thing pod ${pod.grade}${before !== undefined && before !== null && !same(pod, known.get(pod.name)) ? " changed" : ""}` },
    element("strong", null, pod.name), element("span", { class: "really" }, pod.really), " ", says(pod), menu(pod.name)));
  return element("li", { class: `thing node ${thing.grade}${name ? "" : " nowhere"}${itself ? " changed" : ""}` },
    element("strong", null, name || "Pods without a node"),
    name ? element("span", { class: "really" }, thing.really) : null, says(thing), name && menu(name),
    pods.length ? element("ul", { class: "pods" }, pods) : element("span", { class: "empty" }, "no pods"));
}

// Any other system: values with ids are shown in tables, with a row for each id.

const text = (value) => (value === null || value === "" ? "–" : value === undefined ? "" : String(value));

function drawFields(state, before, shown) {
  const alone = [], tables = new Map();
  const keys = Object.keys({ ...before, ...state }).filter((key) => !shown || shown.has(key));
  const idsOf = {};
  const places = keys.map((key) => [key, /^([^[]+)\[([^\]]*)\](.*)$/s.exec(key)]);
  for (const [, place] of places) if (place) (idsOf[place[1]] ||= new Set()).add(place[2]);
  for (const [key, place] of places) {
    if (!place) { alone.push(key); continue; }
    const [, collection, id, field] = place;
    const ids = [...idsOf[collection]].join("\n");  // collections with the same ids share a table
    const table = tables.get(ids) || tables.set(ids, { ids: idsOf[collection], columns: new Map() }).get(ids);
    const column = collection + field;
    table.columns.set(column, (table.columns.get(column) || new Map()).set(id, key));
  }
  const cell = (key) => {
    const [now, then] = [text(state[key]), before ? text(before[key]) : null];
    if (key === undefined) return element("td");
    if (then === null || now === then) return element("td", null, now);
    return element("td", { class: "changed" }, then && element("del", null, then), " ", now && element("ins", null, now));
  };
  const drawn = [...tables.values()].map(({ ids, columns }) => element("table", null,
    element("thead", null, element("tr", null, element("td"), [...columns.keys()].map((name) => element("th", { scope: "col" }, name)))),
    element("tbody", null, [...ids].map((id) => element("tr", null,
      element("th", { scope: "row" }, id), [...columns.values()].map((column) => cell(column.get(id))))))));
  if (alone.length) {
    drawn.push(element("table", null, element("tbody", null,
      alone.map((key) => element("tr", null, element("th", { scope: "row" }, key), cell(key))))));
  }
  return element("div", { class: "fields", tabindex: 0, role: "group", "aria-label": "State" }, drawn);
}

const MOST_SHOWN = 60;

/** For a large state, the keys that ever change, with all Services and all nodes that have pods; null if everything fits. */
function worthShowing(states) {
  const keys = new Set(states.flatMap((state) => Object.keys(state)));
  if (keys.size <= MOST_SHOWN) return null;
  return new Set([...keys].filter((key) => key.startsWith("Services/") || states.some((state) => !same(state[key], states[0][key]) || (state[key] && state[key].pods))));
}

// ---------------------------------------------------------------- the picture of a trace

/** A picture comes as nested elements of SVG. */
function drawSvg([tag, attributes, children]) {
  return shape(tag, attributes, children.map((child) => (Array.isArray(child) ? drawSvg(child) : child)));
}

const drawWhole = (picture) => element("div", { class: "lanes", tabindex: 0 }, drawSvg(picture.svg));

/** The rows of a picture below headings that stay in view, with one step marked. onpick receives the step that is clicked. */
function drawDiagram({ svg: [tag, whole, children], headings, rows }, now, onpick) {
  const part = (top, bottom, more) => drawSvg([tag, { ...whole, viewBox: `0 ${top} ${whole.width} ${bottom - top}`, height: bottom - top, ...more }, children]);
  const body = part(headings[1], whole.height);
  body.append(...rows.map(([top, bottom], number) => shape("rect",
    { class: number === now ? "row current" : "row", x: 1, y: top + 1, width: whole.width - 2, height: bottom - top - 2, onclick: () => onpick(number) })));
  return element("div", { class: "lanes diagram", tabindex: 0 }, part(...headings, { class: "headings", "aria-hidden": "true" }), body);
}

// ---------------------------------------------------------------- stories

/** The changes of a frame that the picture does not show. */
function changeTable(changes) {
  return element("details", { class: "changes", open: changes.length <= 8 },
    element("summary", null, `What this step changes (${changes.length})`),
    element("table", null, element("tbody", null, changes.map(([object, field, value]) => element("tr", null,
      element("th", { scope: "row" }, object, " ", element("span", null, field)), element("td", null, value))))));
}

/** A step in a list, with its time where that is new. */
function stepLabel(frame, before) {
  return [
    element("span", { class: "time" }, frame.seconds === null || (before && before.seconds === frame.seconds) ? "" : duration(frame.seconds)),
    element("span", { class: "what" }, frame.struck && element("b", { class: "fault" }, "Fault"), frame.text,
      frame.who && element("small", null, frame.who)),
  ];
}

/** The time, the text and the component of a frame. */
function stepTitle(frame) {
  return [frame.seconds === null ? "" : `${duration(frame.seconds)}: `, frame.text, frame.who && element("small", null, ` ${frame.who}`)];
}

/** A story with a slider, a list of its steps, and the state after each. onshow receives every step that is shown. */
function storyView(story, first, onshow, menu) {
  const { frames } = story, last = frames.length - 1, states = statesOf(frames);
  const worth = worthShowing(states);
  let now = Math.min(Math.max(first, 0), last), whole = false;
  const heading = element("div", { class: "now", "aria-live": "polite" }), state = element("div", { class: "state" });
  const slider = element("input", { type: "range", min: 0, max: last, "aria-label": "Step", oninput: () => show(Number(slider.value)) });
  const back = element("button", { type: "button", "aria-label": "Previous step", onclick: () => show(now - 1) }, "◀");
  const next = element("button", { type: "button", "aria-label": "Next step", onclick: () => show(now + 1) }, "▶");
  const items = frames.map((frame, number) => element("button",
    { type: "button", class: frame.struck && "struck", onclick: () => show(number) }, stepLabel(frame, frames[number - 1])));
  const steps = element("ol", { class: "steps" }, items.map((item) => element("li", null, item)),
    story.ending && element("li", { class: "ending" }, story.ending));

  function show(number) {
    now = Math.min(Math.max(number, 0), last);
    const frame = frames[now], where = now ? `Step ${now} of ${last}. ` : "";
    heading.replaceChildren(element("h3", { class: frame.struck && "struck" }, element("small", null, where), stepTitle(frame)),
      element("p", null, frame.doc));
    slider.value = now;
    slider.setAttribute("aria-valuetext", `${where}${frame.text}`);
    back.disabled = now === 0;
    next.disabled = now === last;
    items.forEach((item, each) => item.toggleAttribute("aria-current", each === now));
    items.forEach((item, each) => each === now && item.setAttribute("aria-current", "step"));
    reveal(steps, items[now]);
    const { scrollLeft = 0, scrollTop = 0 } = state.querySelector(".diagram") ?? {};
    state.replaceChildren(drawState(states[now], now ? states[now - 1] : null, whole ? null : worth, menu));
    if (worth) state.append(element("label", { class: "all" },
      element("input", { type: "checkbox", checked: whole, onchange: (event) => { whole = event.target.checked; show(now); } }),
      " Also show what never changes"));
    if (story.picture && isPicture(states[now])) state.append(drawWhole(story.picture));
    else if (story.picture) state.prepend(story.picture.rows.length === frames.length ? drawDiagram(story.picture, now, show) : drawWhole(story.picture));
    revealRow(scrollLeft, scrollTop);
    if (frame.changes.length && isPicture(states[now])) state.append(changeTable(frame.changes));
    onshow(now);
  }

  /** Scrolls the diagram from its earlier position to the row of the current step. */
  function revealRow(left, top) {
    const diagram = state.querySelector(".diagram");
    if (!diagram) return;
    diagram.scrollTop = top;
    reveal(diagram, diagram.querySelector(".current"), diagram.firstChild.getBoundingClientRect().height);
    diagram.scrollLeft = left;
  }

  function onkeydown(event) {
    const to = { ArrowLeft: now - 1, ArrowRight: now + 1, Home: 0, End: last }[event.key];
    if (to === undefined || event.target === slider || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    show(to);
  }

  const view = element("div", { class: "story", onkeydown },
    steps,
    element("div", { class: "moment" },
      element("div", { class: "controls" }, back, slider, next), heading, state,
      story.facts.length ? element("section", { class: "why" }, factList(story.facts)) : null,
      story.replay && element("section", { class: "replay" }, element("h4", null, "Take these steps again"), copyable(story.replay))));
  show(now);
  /** To be called when the view is in the page. */
  function settle() {
    revealRow(0, 0);
    reveal(steps, items[now]);
  }
  return { view, settle, focus: () => slider.focus({ preventScroll: true }) };
}

/** Scrolls a list, and nothing around it, until one of its items is visible. covered: the height of its headings. */
function reveal(list, item, covered = 0) {
  const [outer, inner] = [list.getBoundingClientRect(), item.getBoundingClientRect()];
  if (inner.top < outer.top + covered) list.scrollTop -= outer.top + covered - inner.top;
  if (inner.bottom > outer.bottom) list.scrollTop += inner.bottom - outer.bottom;
  if (inner.left < outer.left || inner.right > outer.right) list.scrollLeft += inner.left - outer.left - 8;
}
