// The page of a report: the answer, the table, the findings, and a window in which stories are told.

const data = JSON.parse(document.getElementById("data").textContent);
const dialog = element("dialog", { "aria-labelledby": "story-title", onclose: closed });
let opener = null;

// The address names the story and the step, as #story-0-2: a link leads there, and "back" closes the window.

function openStory(number, button, first = 0) {
  opener = button;
  location.hash = `story-${number}-${first}`;
}

function followAddress() {
  const [, number, first] = /^#story-(\d+)-(\d+)$/.exec(location.hash) || [];
  const story = data.stories[number];
  if (!story) return dialog.close();
  const { view, settle, focus } = storyView(story, Number(first), (step) => history.replaceState(null, "", `#story-${number}-${step}`));
  dialog.replaceChildren(
    element("header", null, element("h2", { id: "story-title" }, story.title),
      element("button", { type: "button", class: "close", onclick: () => dialog.close() }, "Close")),
    view);
  if (!dialog.open) dialog.showModal();
  focus();
  settle();
}

function closed() {
  if (location.hash) history.replaceState(null, "", "#");
  if (opener) opener.focus();
}

function storyButton(number, label, attributes) {
  if (number < 0) return element("span", { class: "left-out", title: "left out to keep this file small" }, label);
  return element("button", { type: "button", ...attributes, "aria-haspopup": "dialog", onclick: (event) => openStory(number, event.currentTarget) }, label);
}

function answerTable({ headings, rows, legend }) {
  const cell = ({ text, grade, story }, column) => {
    const content = story === null ? text : storyButton(story, text, { "aria-label": `${text}: show the story` });
    const attributes = { class: grade && `answer ${grade}`, "data-heading": headings[column] };
    return column ? element("td", { role: "cell", ...attributes }, content) : element("th", { role: "rowheader", scope: "row", ...attributes }, content);
  };
  return element("section", { "aria-label": "Answers" },
    element("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": "Table of answers" },
      element("table", { class: headings.length > 4 ? "answers" : "answers few", role: "table" },
        element("thead", { role: "rowgroup" }, element("tr", { role: "row" }, headings.map((heading) => element("th", { role: "columnheader", scope: "col" }, heading)))),
        element("tbody", { role: "rowgroup" }, rows.map((row) => element("tr", { role: "row" }, row.map(cell)))))),
    legend.length ? element("p", { class: "legend" }, legend.join(" ")) : null);
}

/** A finding with the picture that says most of it. */
function findingCard(card) {
  const stories = card.stories.filter((number) => number >= 0);
  const story = stories.length ? data.stories[stories[0]] : null;
  const label = (number) => (stories.length > 1 ? data.stories[number].about : "Show it step by step");
  return element("article", { class: `card ${card.grade}` },
    element("h3", null, card.title),
    element("div", { class: "sides" },
      element("div", null, factList(card.facts), card.code && copyable(card.code),
        element("div", { class: "buttons" }, stories.length > 1 && "Show it step by step for ", stories.map((number) => storyButton(number, label(number)))),
        stories.length < card.stories.length ? element("p", { class: "note" }, "Some stories were left out to keep this file small.") : null),
      story && preview(story, stories[0])));
}

function preview(story, number) {
  const states = statesOf(story.frames), at = Math.min(story.shown, states.length - 1);
  return element("figure", { onclick: () => openStory(number, null, at) },
    element("figcaption", null, stepTitle(story.frames[at])),
    story.diagram ? drawDiagram(story.diagram, at, () => {}) : drawState(states[at], at ? states[at - 1] : null, worthShowing(states)));
}

function missingParts([first, ...rest]) {
  if (!rest.length) return first ? element("p", null, first) : null;
  return element("details", null, element("summary", null, first), element("ul", null, rest.map((text) => element("li", null, text))));
}

document.body.append(
  element("header", { class: `top ${data.grade}` },
    element("h1", null, data.headline), missingParts(data.missing), element("p", { class: "command" }, element("code", null, data.command))),
  element("main", null,
    answerTable(data.table),
    data.cards.length ? element("section", { class: "cards" }, element("h2", null, data.heading), data.cards.map(findingCard)) : null,
    data.facts.length ? element("section", null, element("h2", null, "Scope and assumptions"), factList(data.facts)) : null),
  dialog);
addEventListener("hashchange", followAddress);
if (location.hash) followAddress();
