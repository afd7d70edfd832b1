// Draws one state: the picture of a cluster, or the fields of any other system.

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

// ---------------------------------------------------------------- a cluster
// Services, workloads and nodes, each with its real state beside the one that kubectl reports.

const isService = (key) => key.startsWith("Services/");

function drawPicture(state, before, shown, menu = () => null) {
  const groups = {};
  for (const [key, thing] of Object.entries(state)) {
    const slash = key.indexOf("/"), changed = before && !same(thing, before[key]);
    if (!shown || shown.has(key)) (groups[key.slice(0, slash)] ||= []).push([key.slice(slash + 1), thing, changed, before && before[key]]);
  }
  const { Nodes: nodes, ...others } = groups;
  return element("div", { class: "picture" },
    Object.entries(others).map(([heading, things]) => element("div", { class: "strip", "data-key": `strip ${heading}` },
      element("h4", null, heading), drawLines(heading, things))),
    nodes && element("ul", { class: "nodes", "aria-label": "Nodes" }, nodes.map((node) => drawNode(node, menu))));
}

function says(thing) {
  if (!thing.reported) return null;
  const words = thing.unnoticed ? "kubectl still says " : "kubectl says ";
  return element("span", { class: thing.unnoticed ? "says unnoticed" : "says" }, words,
    element("q", null, breakable(thing.reported)));
}

const MOST_LINES_OF_STRIP = 3, MOST_NAMED = 12;

/** Services or workloads. Healthy and unchanged ones come last, and are folded in a long list. */
function drawLines(heading, things) {
  const matters = things.filter(([, thing, changed]) => changed || thing.grade !== "good");
  const fine = things.filter((each) => !matters.includes(each));
  if (things.length <= MOST_LINES_OF_STRIP || fine.length < 2) return element("ul", null, [...matters, ...fine].map(drawLine));
  const states = new Set(fine.map(([, thing]) => thing.really));
  const summary = `${fine.length}${matters.length ? " others" : ""}: ${states.size === 1 ? [...states][0] : "all well"}`;
  const named = fine.slice(0, MOST_NAMED).map(([name]) => name).join(", ") + (fine.length > MOST_NAMED ? ", …" : "");
  return element("div", null, element("ul", null, matters.map(drawLine)),
    element("details", { class: "fine" },
      element("summary", { "data-key": `healthy ${heading}` }, summary, element("span", null, named)), element("ul", null, fine.map(drawLine))));
}

function drawLine([name, thing, changed]) {
  return element("li", { class: `thing ${thing.grade}${changed ? " changed" : ""}` },
    element("strong", null, name), " ", element("span", { class: "really" }, thing.really), " ", says(thing));
}

function drawNode([name, thing, changed, before], menu) {
  const known = new Map((before?.pods || []).map((pod) => [pod.name, pod]));
  const own = ({ pods, ...rest }) => rest;
  const itself = changed && before && !same(own(thing), own(before));
  const pods = (thing.pods || []).map((pod) => drawPod(pod, before && !same(pod, known.get(pod.name)), menu));
  return element("li", { class: `thing node ${thing.grade}${name ? "" : " nowhere"}${itself ? " changed" : ""}`, "data-key": `node ${name}` },
    element("strong", null, name || "Pods without a node"),
    name && element("span", { class: "really" }, thing.really), says(thing), name && menu(name),
    pods.length ? element("ul", { class: "pods" }, pods) : element("span", { class: "empty" }, "no pods"));
}

function drawPod(pod, changed, menu) {
  return element("li", { class: `thing pod ${pod.grade}${changed ? " changed" : ""}`, "data-key": `pod ${pod.name}` },
    element("strong", null, pod.name), pod.note && element("small", null, pod.note),
    element("span", { class: "really" }, pod.really), " ", says(pod), menu(pod.name));
}

// ---------------------------------------------------------------- any other system
// Values with ids are shown in tables, with a row for each id.

const text = (value) => (value === null || value === "" ? "–" : value === undefined ? "" : String(value));

/** The tables for keys such as doing[0], each with its ids, and with the key for each column and id. */
function tablesOf(keys) {
  const places = keys.map((key) => /^([^[]+)\[([^\]]*)\](.*)$/s.exec(key)).filter(Boolean);
  const idsOf = new Map(), tables = new Map();
  for (const [, collection, id] of places) idsOf.set(collection, (idsOf.get(collection) || new Set()).add(id));
  for (const [key, collection, id, field] of places) {
    const ids = [...idsOf.get(collection)], name = ids.join("\n");  // collections with the same ids share a table
    if (!tables.has(name)) tables.set(name, { ids, columns: new Map() });
    const { columns } = tables.get(name), column = collection + field;
    columns.set(column, (columns.get(column) || new Map()).set(id, key));
  }
  const placed = new Set(places.map(([key]) => key));
  return { tables: [...tables.values()], alone: keys.filter((key) => !placed.has(key)) };
}

function drawFields(state, before, shown) {
  const { tables, alone } = tablesOf(Object.keys({ ...before, ...state }).filter((key) => !shown || shown.has(key)));
  const cell = (key) => {
    const [now, then] = [text(state[key]), text((before || state)[key])];
    if (now === then) return element("td", null, now);
    return element("td", { class: "changed" }, then && element("del", null, then), " ", now && element("ins", null, now));
  };
  const row = (name, keys) => element("tr", null, element("th", { scope: "row" }, name), keys.map(cell));
  return element("div", { class: "fields", tabindex: 0, role: "group", "aria-label": "State" },
    tables.map(({ ids, columns }) => element("table", null,
      element("thead", null, element("tr", null, element("td"), [...columns.keys()].map((name) => element("th", { scope: "col" }, name)))),
      element("tbody", null, ids.map((id) => row(id, [...columns.values()].map((column) => column.get(id))))))),
    alone.length > 0 && element("table", null, element("tbody", null, alone.map((key) => row(key, [key])))));
}

// ---------------------------------------------------------------- large states

const MOST_SHOWN = 60;

/** For a large state, the keys that ever change, with all Services and all nodes that have pods; null if everything fits. */
function worthShowing(states) {
  const keys = new Set(states.flatMap((state) => Object.keys(state)));
  if (keys.size <= MOST_SHOWN) return null;
  const matters = (key) => states.some((state) => !same(state[key], states[0][key]) || state[key]?.pods);
  return new Set([...keys].filter((key) => isService(key) || matters(key)));
}
