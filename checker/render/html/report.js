// The page of a report: the answer, the map, the findings, the table, and a window that shows stories.

const data = JSON.parse(document.getElementById("data").textContent);
const dialog = element("dialog", { "aria-labelledby": "story-title", onclose: closed });
const map = data.map && new MapView(data.map, () => history.replaceState(null, "", mapAddress()));
let opener = null, told = null;

// The address names the story and the step, as #story-0-2: a link leads there, and "back" closes the window.
// Without a story it names the event and the box that are chosen on the map, as #map-2-0; 0 is none.

const mapAddress = () => (map ? `#map-${map.event + 1}-${map.chosen + 1}` : "#");

const storyInAddress = () => /^#story-(\d+)-(\d+)$/.exec(location.hash) || [];

function openStory(number, button, first = 0) {
  opener = button;
  if (map) history.replaceState(null, "", mapAddress());  // or closing would scroll to the anchor of a link
  history.pushState({ isOpenedHere: true }, "", `#story-${number}-${first}`);
  followAddress();
}

function followAddress() {
  const [, number, first] = storyInAddress();
  const [, event, box] = /^#map-(\d+)-(\d+)$/.exec(location.hash) || [];
  if (map && event && location.hash !== mapAddress()) map.show(event - 1, box - 1);
  if (data.stories[number]) showStory(number, Number(first));
  else dialog.close();
}

function showStory(number, first) {
  const story = data.stories[number];
  told = new StoryView({
    onmove: (step) => history.replaceState(history.state, "", `#story-${number}-${step}`),
    below: [
      story.facts.length > 0 && element("section", { class: "why" }, factList(story.facts)),
      story.replay && element("section", { class: "replay" }, element("h4", null, "Take these steps again"), copyable(story.replay)),
    ],
  });
  dialog.replaceChildren(
    element("header", null, element("h2", { id: "story-title" }, story.title),
      element("button", { type: "button", class: "close", onclick: () => dialog.close() }, "Close")),
    told.view);
  if (!dialog.open) dialog.showModal();
  told.tell(story, first);
  told.slider.focus({ preventScroll: true });
}

/** Takes back the entry of the history that the window has added. After a link to a story, "back" would leave the page. */
function closed() {
  if (dialog.open) return;  // this event comes late, and the next story is there already
  if (history.state?.isOpenedHere) history.back();
  else if (storyInAddress().length) history.replaceState(null, "", mapAddress());
  opener?.focus({ preventScroll: true });
}

function storyButton(number, label, attributes) {
  if (number < 0) return element("span", { class: "left-out", title: "left out to keep this file small" }, label);
  return element("button", { type: "button", ...attributes, "aria-haspopup": "dialog", onclick: (event) => openStory(number, event.currentTarget) }, label);
}

function answerTable({ headings, rows, legend }) {
  const cell = ({ text, grade, story }, column, [first]) => {
    const name = [column && `${first.text}, ${headings[column]}`, text, data.stories[story]?.title].filter(Boolean).join(": ");
    const content = story === null ? text : storyButton(story, text, { "aria-label": name });
    const attributes = { class: grade && `answer ${grade}`, "data-heading": headings[column] };
    return column ? element("td", { role: "cell", ...attributes }, content) : element("th", { role: "rowheader", scope: "row", ...attributes }, content);
  };
  return element("section", { id: "answers", "aria-label": "Answers" },
    map && element("h2", null, "All answers"),
    element("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": "Table of answers" },
      element("table", { class: headings[0] === "Answer" ? "answers few" : "answers", role: "table" },
        element("thead", { role: "rowgroup" }, element("tr", { role: "row" }, headings.map((heading) => element("th", { role: "columnheader", scope: "col" }, heading)))),
        element("tbody", { role: "rowgroup" }, rows.map((row) => element("tr", { role: "row" }, row.map(cell)))))),
    legend.map((line) => element("p", { class: "legend" }, line)));
}

/** The YAML of a change. If workloads need different YAML, each version follows their names. */
function codeOf({ code, code_by_workload: byWorkload }) {
  const remarks = (lines) => (lines.length ? element("div", { class: "remarks" }, lines.map((line) => element("p", null, line))) : null);
  const blocks = (snippets) => snippets.map(({ before, text, to_copy: toCopy, after }) => [remarks(before), text && copyable(text, toCopy), remarks(after)]);
  if (!byWorkload.length) return blocks(code);
  const [first, ...rest] = byWorkload.map(([names, snippets]) => [element("h4", { class: "whose" }, `Only for ${names}`), ...blocks(snippets)]);
  return [first, element("details", null, element("summary", null, `For the other workloads (${rest.length})`), rest)];
}

/** A finding with its most informative picture. */
function findingCard(card) {
  const stories = card.stories.filter((number) => number >= 0);
  const story = stories.length ? data.stories[stories[0]] : null;
  const label = (number) => (stories.length > 1 ? data.stories[number].about : "Show it step by step");
  return element("article", { class: `card ${card.grade}` },
    element("h3", null, card.title),
    story && story.picture && drawLanes(story.picture),
    element("div", { class: "sides" },
      element("div", null, factList(card.facts), codeOf(card),
        element("div", { class: "buttons" }, stories.length > 1 && "Show it step by step for ", stories.map((number) => storyButton(number, label(number)))),
        stories.length < card.stories.length ? element("p", { class: "note" }, "Some traces were left out to keep this file small.") : null),
      story && !story.picture && preview(story, stories[0])));
}

function preview(story, number) {
  const states = statesOf(story.frames), at = Math.min(story.shown, states.length - 1);
  return element("figure", { onclick: () => openStory(number, null, at) },
    element("figcaption", null, stepTitle(story.frames[at])),
    drawState(states[at], at ? states[at - 1] : null, worthShowing(states)));
}

function missingParts([first, ...rest]) {
  if (!rest.length) return first ? element("p", null, first) : null;
  return element("details", null, element("summary", null, first), element("ul", null, rest.map((text) => element("li", null, text))));
}

/** What the verdict rests on, as on the screen. Only what the screen leaves to -v is folded. */
function conclusion({ passages, facts }) {
  const details = factList(facts, Infinity);
  return element("section", { id: "conclusion", "aria-label": "Caveats, assumptions and limits" }, factList(passages, Infinity),
    details && element("details", null, element("summary", null, "More details, as with -v"), details));
}

document.body.append(
  element("header", { class: `top ${data.grade}` },
    element("h1", null, data.headline), data.subtitle ? element("p", { class: "subtitle" }, breakable(data.subtitle)) : null, missingParts(data.missing),
    data.exit_line && element("p", { class: "note" }, data.exit_line),
    element("p", { class: "command" }, element("code", null, breakable(data.command)), " ", element("small", null, data.made)),
    map && element("nav", null, data.cards.length ? element("a", { href: "#changes" }, `${data.heading} (${data.cards.length})`) : null, element("a", { href: "#answers" }, "All answers"))),
  element("main", null,
    map ? map.view : data.table.rows.length > 0 && answerTable(data.table),
    conclusion(data),
    data.cards.length ? element("section", { id: "changes", class: "cards" }, element("h2", null, data.heading), data.cards.map(findingCard)) : null,
    map && answerTable(data.table)),
  dialog);
if (map) map.settle();
revealFailures(document);
addEventListener("hashchange", followAddress);
addEventListener("keydown", (event) => dialog.open && told.press(event));
if (location.hash) followAddress();
