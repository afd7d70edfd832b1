// The explorer's controls: the possible steps, the buttons that run and save, and the choice of a start.
// Each control has a `data-key` that is unique in the page and means the same after a redraw.

const KINDS = { next: "What happens next", fault: "What if this fails now?", user: "What the user can do" };
const saves = element("section", { class: "saved", "aria-live": "polite" });

const soFar = () => view.choices.slice(0, view.at + 1);
const stepsOf = (kind) => view.steps.filter((step) => step.kind === kind);

// ---------------------------------------------------------------- possible steps

/** The names that the picture may have for an argument: with its namespace or without, and without the mark of a second pod. */
const namesOf = (argument) => [argument, argument.split("/").pop()].map((name) => name.split("#")[0]);

/** What a step is, whichever number it has in this state. Steps that look alike are told apart by their order. */
function keyOf(step) {
  const nameOf = (each) => JSON.stringify([each.who, each.action, each.arguments, each.label]), name = nameOf(step);
  return `${name} ${view.steps.filter((each) => each.action === step.action && nameOf(each) === name).indexOf(step)}`;
}

function stepButton(step, place, label) {
  return element("button", {
    type: "button", class: step.kind === "fault" && "struck", title: step.doc, "data-key": `${place} ${keyOf(step)}`,
    onclick: () => go([...soFar(), step.number]),
  }, label);
}

/** The steps of one kind, grouped by action. */
function stepGroup(kind) {
  const actions = Map.groupBy(stepsOf(kind), (step) => `${step.who} ${step.action}`);
  const labelOf = (step) => (step.arguments.length || step.label
    ? [step.arguments.join(", "), step.label && element("small", null, ` ${step.label}`)] : step.action);
  const rows = [...actions.values()].map((same) => element("li", null,
    element("div", null, element("strong", null, same[0].action), " ", element("small", null, same[0].who), element("p", null, same[0].doc)),
    element("div", { class: "buttons" }, same.map((step) => stepButton(step, "step", labelOf(step))))));
  return element("section", { class: "offers" }, element("h2", null, KINDS[kind]), element("ul", null, rows));
}

/** All that the page says about the possible steps. */
function offers() {
  return [
    view.exhausted.length && element("p", { class: "note" }, `The model has no more names for new objects (${view.exhausted.join(", ")}), so some steps are missing.`),
    ...Object.keys(KINDS).filter((kind) => stepsOf(kind).length).map(stepGroup),
    !view.steps.length && element("p", null, "Nothing more can happen."),
  ].filter(Boolean);
}

/** The faults that concern one thing of the picture, as a menu in its card. */
function faultsOf(name) {
  const steps = view.steps.filter((step) => (step.kind === "fault" || step.kind === "user") && step.arguments.some((each) => namesOf(each).includes(name)));
  if (!steps.length) return null;
  return element("details", { class: "menu" }, element("summary", { "data-key": `menu ${name}` }, "What if…"),
    element("div", { class: "buttons" }, steps.map((step) => stepButton(step, `menu ${name}`, [step.action, step.label && ` ${step.label}`]))));
}

// ---------------------------------------------------------------- running and saving

async function runOn(until) {
  const found = await ask("/run", { choices: soFar(), until });
  if (!found) return;
  if (found.choices.length === view.at + 1) status.textContent = stepsOf("time").length ? "Nothing happens before time passes." : "Nothing happens by itself here.";
  else go((answered = found).choices);
}

async function save() {
  const saved = await ask("/save", { choices: soFar(), property: null });
  if (saved) saves.replaceChildren(element("h2", null, `Saved as ${saved.path}`), copyable(saved.replay), saved.pin ? copyable(saved.pin) : "");
}

function runButtons() {
  const button = (key, label, title, onclick) => element("button", { type: "button", "data-key": key, title, onclick }, label);
  const [time] = stepsOf("time");
  return element("div", { class: "buttons" },
    button("run", "Let it run", "Take steps until nothing happens by itself", () => runOn("rest")),
    button("react", "Let it react", "Take steps until time has to pass", () => runOn("time")),
    time && button("timer", `Let ${time.action}`, "Nothing else happens until then", () => go([...soFar(), time.number])),
    button("save", "Save as a trace", "Write a trace for clusterproof replay", save),
    view.starts > 1 && element("label", null, "Start ",
      element("input", { type: "number", "data-key": "start", min: 1, max: view.starts, value: view.choices[0] + 1, onchange: (event) => go([event.target.value - 1]) }),
      ` of ${view.starts}`));
}
