// The explorer: the story so far, the state and the properties. The controls are in explorer_controls.js.

const data = JSON.parse(document.getElementById("data").textContent);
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

// ---------------------------------------------------------------- the properties

const SAYS = { broken: "False: ", "not yet": "Not yet true: " };

/** The properties, the broken ones first. Others with the same name and state are one entry. */
function propertyList() {
  const entries = new Map();
  view.properties.forEach((one, number) => {
    const key = one.saved ? number : `${one.state} ${one.name}`;
    (entries.get(key) || entries.set(key, []).get(key)).push(one);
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
    one.saved && one.at !== view.at && element("div", { class: "buttons" },
      element("button", { type: "button", onclick: () => go(view.choices, one.at) }, `Show step ${one.at}`)));
}

// ---------------------------------------------------------------- the page

function show(found) {
  if (!found) return;
  view = found;
  const story = { frames: view.frames, picture: view.picture, facts: [], ending: "", replay: "", note: "" };
  const { view: told, settle, focus } = storyView(story, view.at, (step) => { if (step !== view.at) go(view.choices, step); }, faultsOf);
  const moment = told.querySelector(".moment"), scrolled = main.querySelector(".moment")?.scrollTop || 0;
  moment.prepend(element("h2", { class: "unseen" }, "The steps so far"));
  moment.querySelector(".controls").after(runButtons(), saves);
  moment.append(...offers());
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

document.body.classList.add("app");
document.body.append(element("header", null, element("h1", null, data.title), element("code", null, data.command), status), main);
addEventListener("hashchange", followAddress);
followAddress();
