// The explorer's page: it asks the server where the choices lead, and shows the answer.

const data = JSON.parse(document.getElementById("data").textContent);
const main = element("main", { class: "explorer" });
const status = element("p", { class: "status", role: "status" });
const tools = element("div", { class: "tools" });
const offered = element("div", { class: "pane offered", tabindex: 0, role: "group", "aria-label": "Possible steps" });
const properties = element("section", { class: "properties", tabindex: -1, "aria-label": "Properties" });
const told = new StoryView({ onmove: (step) => go(view.choices, step), menu: (name) => [causesOf(name), faultsOf(name)], tools, beside: offered });

/** The answer that is shown, and one that a control has received and is about to go to. */
let view = null, answered = null;

// ---------------------------------------------------------------- the server

let unanswered = 0;

/** The answer of the server. After a failure it is null, and the status line says why. */
async function ask(question, body) {
  unanswered += 1;
  main.ariaBusy = true;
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
    unanswered -= 1;
    if (!unanswered) main.ariaBusy = null;
  }
}

let latest = null, queue = Promise.resolve();

/** Asks for a view, and passes on the answer unless the user has moved on. A drag skips the steps that it has passed. */
function load(choices, at, onanswer) {
  const question = latest = { choices, at }, known = answered;
  answered = null;
  queue = queue.then(async () => {
    if (question !== latest) return;
    const found = known ?? await ask("/view", question);
    if (question === latest) onanswer(found);
  }).catch(reportError);
}

// ---------------------------------------------------------------- the address
// It holds all choices and the step that is shown, so that "back", "reload" and bookmarks work.

/** Shows a step of some choices, by default the last. Only other choices add to the history, so that "back" undoes an action. */
function go(choices, at) {
  load(choices, at, (found) => {
    if (!found) return view && told.show(view.at);  // the story may be ahead of the server
    history[same(choices, view?.choices) ? "replaceState" : "pushState"](null, "", `#${choices.join(".")}@${found.at}`);
    show(found);
  });
}

function followAddress() {
  const [numbers, at] = location.hash.slice(1).split("@"), choices = numbers ? numbers.split(".").map(Number) : [0];
  load(choices, at === undefined ? at : Number(at), (found) => (found ? show(found) : showWrongAddress()));
}

// ---------------------------------------------------------------- the page

function show(found) {
  if (!view) main.replaceChildren(element("h2", { class: "unseen" }, "The steps so far"), told.view, properties);
  view = found;
  saves.replaceChildren();
  keepingPlace(() => {
    redraw(tools, runButtons());
    redraw(offered, offers());
    redraw(properties, propertyList());
    told.tell({ frames: view.frames, picture: view.picture }, view.at);  // last, because it scrolls within the room that is left
  });
}

/** Scrolls a pane that the user has scrolled, so that the focused control stays under the pointer while things above it change. */
function keepingPlace(change) {
  const focused = document.activeElement, { top } = focused.getBoundingClientRect();
  const pane = [focused.closest(".pane"), focused.closest(".panes")].find((each) => each?.scrollTop);
  const isInView = pane && top >= pane.getBoundingClientRect().top && top < pane.getBoundingClientRect().bottom;
  change();
  const now = document.activeElement;
  if (isInView && focused.dataset.key && now.dataset.key === focused.dataset.key) pane.scrollTop += now.getBoundingClientRect().top - top;
}

function showWrongAddress() {
  view = null;
  main.replaceChildren(element("section", { class: "lost", role: "alert" },
    element("h2", null, "These steps cannot be shown"), element("p", null, status.textContent),
    element("button", { type: "button", onclick: () => go([0]) }, "Start again")));
  status.textContent = "";
  saves.replaceChildren();
}

document.body.classList.add("app");
document.body.append(
  element("header", null, element("h1", null, data.title), element("code", null, data.command)),
  main, element("footer", null, status, saves));
addEventListener("hashchange", followAddress);
addEventListener("keydown", (event) => view && told.press(event));
followAddress();
