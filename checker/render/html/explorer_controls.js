// The explorer's controls: the possible steps, the buttons that run and save, and the choice of a start.
// Each control has a `data-key` that is unique in the page and means the same after a redraw.

const KINDS = { repair: "Repairs", next: "What happens next", fault: "What if this fails now?", user: "What the user can do" };
const saves = element("section", { class: "saved", "aria-live": "polite" });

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
    onclick: () => go([...view.so_far, step.number]),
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
    !view.steps.length && element("p", null, view.raised ? `The run ends here, because ${view.raised}` : "Nothing more can happen."),
  ].filter(Boolean);
}

/** Why a pod hangs, for its card. */
const causesOf = (name) => view.causes.filter(([pod]) => namesOf(pod).includes(name)).map(([, cause]) => element("p", { class: "cause" }, breakable(cause)));

/** The steps that concern one thing of the picture, for its card: the repairs, and a menu of faults and commands. */
function faultsOf(name) {
  const own = view.steps.filter((step) => step.about.some((each) => namesOf(each).includes(name)));
  const buttons = (steps) => element("div", { class: "buttons" },
    steps.map((step) => stepButton(step, `menu ${name}`, [step.action, step.label && ` ${step.label}`])));
  const repairs = own.filter((step) => step.kind === "repair"), others = own.filter((step) => step.kind !== "repair");
  return [
    repairs.length > 0 && buttons(repairs),
    others.length > 0 && element("details", { class: "menu" }, element("summary", { "data-key": `menu ${name}` }, "What if…"), buttons(others)),
  ];
}

// ---------------------------------------------------------------- running and saving

/** Let the server take several steps. Its note says why it has taken none, or too few. */
async function runOn(question, limit) {
  const found = await ask(question, { choices: view.so_far, ...limit });
  if (!found) return;
  status.textContent = found.note;
  if (found.choices.length > view.so_far.length) go((answered = found).choices);
}

/** Save all steps of the list, whichever of them is shown. */
async function save() {
  const answer = await ask("/save", { choices: view.choices });
  if (!answer) return;
  const told = (trace, what = "Saved") => [
    element("h2", null, `${what} as ${trace.path}`), element("p", null, trace.title), copyable(trace.replay), trace.pin && copyable(trace.pin),
  ];
  const [first, ...others] = answer.traces, whole = others.pop();
  const more = others.length === 1 ? "1 more broken property has a trace" : `${others.length} more broken properties have traces`;
  const onclick = () => {
    saves.replaceChildren();
    tools.querySelector("[data-key=save]").focus();
  };
  saves.replaceChildren(element("div", null, told(first),
    others.length > 0 && element("details", null, element("summary", null, more), others.map((each) => told(each))),
    whole && told(whole, "The whole run is saved")), element("button", { type: "button", onclick }, "Close"));
}

function startField() {
  const onchange = ({ target }) => { if (target.reportValidity()) go([target.valueAsNumber - 1]); };
  return element("label", null, "Start ",
    element("input", { type: "number", "data-key": "start", required: true, min: 1, max: view.starts, value: view.choices[0] + 1, onchange }),
    ` of ${view.starts}`);
}

function runButtons() {
  const button = (key, label, title, onclick) => element("button", { type: "button", "data-key": key, title, onclick }, label);
  const [time] = stepsOf("time");
  return element("div", { class: "buttons" },
    button("run", "Let it run", "Take steps until nothing happens by itself", () => runOn("/run", { until: "rest" })),
    button("react", "Let it react", "Take steps until time has to pass", () => runOn("/run", { until: "time" })),
    view.has_clock && button("wait", "Let 10 minutes pass", "Take all steps of the next 10 minutes; faults last", () => runOn("/wait", { seconds: 600 })),
    time && button("timer", `Let ${time.action}`, "Go to the next timer; nothing else happens until then", () => go([...view.so_far, time.number])),
    button("save", "Save as a trace", "Write the run, with what it has broken, for clusterproof replay and pin", save),
    view.starts > 1 && startField());
}
