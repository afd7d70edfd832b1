// The explorer: the story so far, the state, and the possible next steps.

const data = JSON.parse(document.getElementById("data").textContent);
const KINDS = { next: "What happens next", time: "Time", fault: "What if this fails now?", user: "What the user can do" };
const STATES = { error: "bad", broken: "bad", reached: "good", "breaks later": "waiting", "not yet": "waiting", "true now": "", holds: "good" };
const main = element("main", { class: "explorer", "aria-busy": true }), status = element("p", { class: "status", role: "status" });
let view = null, answered = null, asked = 0;

async function ask(question, body) {
  main.setAttribute("aria-busy", "true");
  try {
    const response = await fetch(question, {
      method: "POST", headers: { "Content-Type": "application/json", "X-Clusterproof-Token": data.token }, body: JSON.stringify(body),
    });
    const answer = await response.json();
    if (!response.ok) throw new Error(answer.error);
    status.textContent = "";
    return answer;
  } catch (error) {
    status.textContent = error instanceof TypeError ? "The server does not answer: start clusterproof explorer again." : error.message;
    return null;
  } finally {
    main.removeAttribute("aria-busy");
  }
}

// The address holds all choices and the step that is shown, so that "back", "reload" and bookmarks work.

const addressOf = (choices, at) => `#${choices.join(".")}@${at}`;

async function followAddress() {
  saves.replaceChildren();
  const [choices, at] = location.hash.slice(1).split("@");
  const numbers = choices ? choices.split(".").map(Number) : [0];
  const known = answered;
  answered = null;
  if (known && location.hash === addressOf(known.choices, known.at)) show(known);
  else {
    const question = ++asked, found = await ask("/view", { choices: numbers, at: at === undefined ? numbers.length - 1 : Number(at) });
    if (question === asked) show(found);  // answers to earlier questions may come late
  }
}

function go(choices, at = choices.length - 1) {
  location.hash = addressOf(choices, at);
}

const soFar = () => view.choices.slice(0, view.at + 1);

async function runOn(until) {
  const found = await ask("/run", { choices: soFar(), until });
  if (!found) return;
  const time = view.steps.some((step) => step.kind === "time");
  if (found.choices.length === view.at + 1) status.textContent = time ? "Nothing happens before time passes." : "Nothing happens by itself here.";
  else go((answered = found).choices);
}

async function save(property) {
  const saved = await ask("/save", { choices: soFar(), property });
  if (saved) saves.replaceChildren(element("h2", null, `Saved as ${saved.path}`), copyable(saved.replay), saved.pin ? copyable(saved.pin) : "");
}

const saves = element("section", { class: "saved", "aria-live": "polite" });

// ---------------------------------------------------------------- possible steps

/** The names that the picture may have for an argument: with its namespace or without, and without the mark of a second pod. */
const namesOf = (argument) => [argument, argument.split("/").pop()].map((name) => name.split("#")[0]);

function stepButton(step, label) {
  return element("button", { type: "button", class: step.kind === "fault" && "struck", title: step.doc, onclick: () => go([...soFar(), step.number]) }, label);
}

/** The steps of one kind, grouped by action. */
function stepGroup(kind, steps) {
  const actions = new Map();
  for (const step of steps) {
    const key = `${step.who} ${step.action}`;
    (actions.get(key) || actions.set(key, []).get(key)).push(step);
  }
  const rows = [...actions.values()].map((same) => element("li", null,
    element("div", null, element("strong", null, same[0].action), " ", element("small", null, same[0].who), element("p", null, same[0].doc)),
    element("div", { class: "buttons" }, same.map((step) => stepButton(step,
      [step.arguments.join(", "), step.label && element("small", null, ` ${step.label}`)].filter(Boolean).flat().concat(step.arguments.length || step.label ? [] : [step.action]))))));
  return element("section", { class: "offers" }, element("h2", null, KINDS[kind]), element("ul", null, rows));
}

/** The faults that concern one thing of the picture, as a menu in its card. */
function faultsOf(name) {
  const steps = view.steps.filter((step) => (step.kind === "fault" || step.kind === "user") && step.arguments.some((each) => namesOf(each).includes(name)));
  if (!steps.length) return null;
  return element("details", { class: "menu" }, element("summary", null, "What if…"),
    element("div", { class: "buttons" }, steps.map((step) => stepButton(step, [step.action, step.label && ` ${step.label}`]))));
}

const SAYS = { broken: "False: ", "not yet": "Not yet true: " };

/** The properties, the broken ones first. Others with the same name and state are one entry. */
function propertyList() {
  const entries = new Map();
  view.properties.forEach((one, number) => {
    const key = one.saved ? number : `${one.state} ${one.name}`;
    (entries.get(key) || entries.set(key, []).get(key)).push({ ...one, number });
  });
  const bad = view.properties.filter((one) => STATES[one.state] === "bad").length;
  return element("section", { class: "properties" },
    element("h2", null, bad ? `${bad} broken so far` : "No property is broken so far"),
    element("ul", null, [...entries.values()].map(propertyEntry)));
}

function propertyEntry(same) {
  const [one] = same, names = same.map((each) => each.object).filter(Boolean);
  const text = !one.says ? one.doc
    : `${SAYS[one.state] || ""}${one.says}${same.length === 1 && one.blamed.length ? ` (${one.blamed.join(", ")})` : ""}`;
  return element("li", { class: STATES[one.state] },
    element("span", { class: "really" }, one.state), " ", element("strong", null, one.name), " ",
    element("small", null, names.length > 2 ? `${names.length} objects` : names.join(", ")),
    element("p", null, text),
    one.saved && element("div", { class: "buttons" },
      one.at !== view.at && element("button", { type: "button", onclick: () => go(view.choices, one.at) }, `Show step ${one.at}`),
      element("button", { type: "button", onclick: () => save(one.number) }, "Save as a trace")));
}

// ---------------------------------------------------------------- the page

function show(found) {
  if (!found) return;
  view = found;
  const of = (kind) => view.steps.filter((step) => step.kind === kind);
  const story = { frames: view.frames, picture: view.picture, facts: [], ending: "", replay: "", note: "" };
  const { view: told, settle, focus } = storyView(story, view.at, (step) => { if (step !== view.at) go(view.choices, step); }, faultsOf);
  const groups = ["next", "fault", "user"].filter((kind) => of(kind).length).map((kind) => stepGroup(kind, of(kind)));
  const moment = told.querySelector(".moment"), scrolled = main.querySelector(".moment")?.scrollTop || 0;
  moment.prepend(element("h2", { class: "unseen" }, "The steps so far"));
  moment.querySelector(".controls").after(runButtons(of("time")[0]), saves);
  moment.append(
    view.exhausted.length ? element("p", { class: "note" }, `The model has no more names for new objects (${view.exhausted.join(", ")}), so some steps are missing.`) : "",
    ...groups);
  if (!view.steps.length) moment.append(element("p", null, "Nothing more can happen."));
  told.append(propertyList());
  const active = main.contains(document.activeElement) && document.activeElement;
  main.replaceChildren(told);
  moment.scrollTop = scrolled;
  settle();
  if (active) {  // the same button again, so that the keyboard can go on
    const again = active.matches("button") && [...main.querySelectorAll("button")].find((each) => each.textContent === active.textContent && !each.disabled);
    if (again) again.focus({ preventScroll: true });
    else focus();
  }
}

function runButtons(time) {
  const button = (label, title, onclick) => element("button", { type: "button", title, onclick }, label);
  return element("div", { class: "buttons" },
    button("Let it run", "Take steps until nothing happens by itself", () => runOn("rest")),
    button("Let it react", "Take steps until time has to pass", () => runOn("time")),
    time && button(`Let ${time.action}`, "Nothing else happens until then", () => go([...soFar(), time.number])),
    button("Save the steps", "Write a trace for clusterproof replay", () => save(null)),
    view.starts > 1 && element("label", null, "Start ",
      element("input", { type: "number", min: 1, max: view.starts, value: view.choices[0] + 1, onchange: (event) => go([event.target.value - 1]) }),
      ` of ${view.starts}`));
}

document.body.classList.add("app");
document.body.append(element("header", null, element("h1", null, data.title), element("code", null, data.command), status), main);
addEventListener("hashchange", followAddress);
followAddress();
