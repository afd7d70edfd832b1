// Shows a story: a list of its steps, a slider, and the state after one step.

// ---------------------------------------------------------------- the picture of a trace

/** A picture comes as nested elements of SVG. */
function drawSvg([tag, attributes, children]) {
  return shape(tag, attributes, children.map((child) => (Array.isArray(child) ? drawSvg(child) : child)));
}

/** A picture from its left edge to `right`, between two heights. */
function cutOut([tag, whole, children], top, bottom, right = whole.width, name = null) {
  const isInside = ([, { x = 0, y = top, height = 0 }]) => x < right && y + height >= top && y < bottom;
  const place = { viewBox: `0 ${top} ${right} ${bottom - top}`, width: right, height: bottom - top };
  return drawSvg([tag, { ...whole, ...place, class: name, "aria-hidden": name && "true" }, children.filter(isInside)]);
}

/**
 * A picture whose headings and labels stay in view while it scrolls. The sentences around it are apart from it.
 * With onpick, which receives the step that is clicked, it has no title, and its rows can be chosen.
 */
function drawLanes({ svg, headings: [top, below], rows, labels, failure }, onpick) {
  const { width, height } = svg[1], end = rows.length ? rows.at(-1)[1] + 8 : height, body = cutOut(svg, below, end);
  const band = (name, whole, ...heights) => element("div", { class: name }, whole, labels > 0 && cutOut(svg, ...heights, labels, "labels"));
  if (failure) body.append(shape("rect", { class: "failure", x: failure[0], y: failure[1], width: failure[2], height: failure[3] }));
  if (onpick) {
    body.append(...rows.map(([y, bottom], number) => shape("rect",
      { class: "row", x: 1, y: y + 1, width: width - 2, height: bottom - y - 2, onclick: () => onpick(number) })));
  }
  return element("div", { class: "trace-picture" },
    !onpick && top > 0 && element("div", { class: "title" }, cutOut(svg, 0, top)),
    element("div", { class: onpick ? "lanes diagram" : "lanes", tabindex: 0 },
      below > top && band("headings", cutOut(svg, top, below), top, below), band("rows", body, below, end)),
    end < height && element("div", { class: "notes" }, cutOut(svg, end, height)));
}

/** Scrolls each picture in a part of the page to its failing step, which only a narrow screen lays out. */
function revealFailures(region) {
  for (const failure of region.querySelectorAll(".failure")) {
    if (failure.getBoundingClientRect().width) revealInLanes(failure.closest(".lanes"), failure);
  }
}

function revealInLanes(lanes, item) {
  const size = (selector) => lanes.querySelector(selector)?.getBoundingClientRect() ?? { width: 0, height: 0 };
  reveal(lanes, item, size(".headings").height, size(".labels").width);
}

// ---------------------------------------------------------------- steps

/** The changes of a frame that the picture does not show. */
function changeTable(changes) {
  return element("details", { class: "changes", open: changes.length <= 8 },
    element("summary", { "data-key": "changes" }, `What this step changes (${changes.length})`),
    element("table", null, element("tbody", null, changes.map(([object, field, value]) => element("tr", null,
      element("th", { scope: "row" }, breakable(object), " ", element("span", null, breakable(field))), element("td", null, value))))));
}

/** A step in a list, with its number, and with its time where that is new. */
function stepLabel(frame, before, number) {
  return [
    element("span", { class: "time" }, frame.seconds === null || (before && before.seconds === frame.seconds) ? "" : duration(frame.seconds)),
    element("span", { class: "what", "data-number": number || null }, frame.struck && element("b", { class: "fault" }, "Fault"), breakable(frame.text),
      frame.who && element("small", null, breakable(frame.who))),
  ];
}

/** The time, the text and the component of a frame. */
function stepTitle(frame) {
  return [frame.seconds === null ? "" : `${duration(frame.seconds)}: `, breakable(frame.text), frame.who && element("small", null, ` ${frame.who}`)];
}

/** Scrolls a list, and nothing around it, until the beginning of an item is visible. above, beside: what its headings and labels cover. */
function reveal(list, item, above = 0, beside = 0) {
  const [outer, inner] = [list.getBoundingClientRect(), item.getBoundingClientRect()];
  const [top, bottom, right] = [outer.top + above, outer.top + list.clientHeight, outer.left + list.clientWidth];
  if (inner.top < top) list.scrollTop -= top - inner.top;
  else if (inner.bottom > bottom) list.scrollTop += inner.bottom - bottom;
  if (item.matches(".row")) return;  // the user chooses which part of a wide row to read
  list.scrollLeft += Math.min(inner.left - outer.left - beside, Math.max(inner.right - right, 0));
}

// ---------------------------------------------------------------- the arrow keys

let hasTabbed = false;
addEventListener("pointerdown", () => { hasTabbed = false; });
addEventListener("keydown", ({ key }) => { hasTabbed ||= key === "Tab"; });

/** Whether the focused element needs the arrow keys: a field, or a wide picture that the user has reached with Tab. */
function needsArrows(target) {
  if (target.matches("input:not([type=checkbox]), select, textarea")) return true;
  return hasTabbed && target.matches(".lanes, .fields, pre") && target.scrollWidth > target.clientWidth;
}

// ---------------------------------------------------------------- the whole story

/** The parts of a story stay in the page from step to step, and only their content is redrawn. */
class StoryView {
  /**
   * onmove receives each step that the user moves to. menu: more for a node or pod.
   * tools: elements beside the slider. beside: a pane beside the state. below: the elements after the state.
   */
  constructor({ onmove, menu, tools, beside, below }) {
    Object.assign(this, { onmove, menu, whole: false });
    const arrow = (label, sign, by) => element("button", { type: "button", "aria-label": label, onclick: () => this.move(this.now + by) }, sign);
    this.back = arrow("Previous step", "◀", -1);
    this.next = arrow("Next step", "▶", 1);
    this.slider = element("input", { type: "range", min: 0, "aria-label": "Step", oninput: () => this.move(Number(this.slider.value)) });
    this.steps = element("ol", { class: "steps", tabindex: -1, "aria-label": "Steps" });
    this.heading = element("div", { class: "now", "aria-live": "polite" });
    this.services = element("div", { class: "services" });
    this.trace = element("div", { class: "trace" });
    this.state = element("div", { class: "state" });
    this.view = element("div", { class: "story", tabindex: -1 }, this.steps,
      element("div", { class: "moment" },
        element("div", { class: "pinned" },
          element("div", { class: "toolbar" }, element("div", { class: "controls" }, this.back, this.slider, this.next), tools),
          this.heading, this.services),
        element("div", { class: "panes" },
          element("div", { class: "pane", tabindex: 0, role: "group", "aria-label": "After this step" }, this.trace, this.state, below), beside)));
  }

  /** Shows a step of a story, which may be another one than before. The view has to be in the page. */
  tell(story, step) {
    const isNew = !same(story, this.story);
    if (isNew) {
      Object.assign(this, { story, now: null, last: story.frames.length - 1, states: statesOf(story.frames) });
      this.worth = worthShowing(this.states);
      this.drawTrace();
    }
    this.show(Math.min(step, this.last));
    if (!isNew) return;
    revealFailures(this.view);
    this.revealStep();
  }

  move(step) {
    if (step < 0 || step > this.last || step === this.now) return;
    this.show(step);
    this.onmove(step);
  }

  /** The page passes on all its keys, so that they work wherever the focus is. */
  press(event) {
    const step = { ArrowLeft: this.now - 1, ArrowRight: this.now + 1, Home: 0, End: this.last }[event.key];
    if (step === undefined || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey || needsArrows(event.target)) return;
    event.preventDefault();
    this.move(step);
  }

  show(step) {
    const hasMoved = step !== this.now;
    this.now = step;
    this.drawControls();
    this.drawSteps();
    this.drawMoment();
    this.trace.querySelectorAll(".row").forEach((row, number) => row.classList.toggle("current", number === step));
    if (hasMoved) this.revealStep();
  }

  /** A specification begins with the picture of all its steps, which is too large to draw again for each of them. */
  drawTrace() {
    const { picture, frames } = this.story;
    if (!picture || isPicture(this.states[0])) redraw(this.trace);
    else redraw(this.trace, drawLanes(picture, picture.rows.length === frames.length && ((step) => this.move(step))));
  }

  drawControls() {
    const { now, last } = this, frame = this.story.frames[now], where = now ? `Step ${now} of ${last}. ` : "";
    Object.assign(this.slider, { max: last, value: now, ariaValueText: `${where}${frame.text}` });
    this.back.ariaDisabled = now === 0;  // a button that is really disabled would lose the focus
    this.next.ariaDisabled = now === last;
    redraw(this.heading, element("h3", { class: frame.struck && "struck" }, element("small", null, where), stepTitle(frame)),
      element("p", null, frame.doc));
  }

  /** Tab stops only at the current step, because a story can have hundreds. */
  drawSteps() {
    const { frames, ending } = this.story;
    const button = (frame, number) => element("button", {
      type: "button", class: frame.struck && "struck", "data-key": `frame ${number}`, onclick: () => this.move(number),
      "aria-current": number === this.now && "step", tabindex: number === this.now ? 0 : -1,
    }, stepLabel(frame, frames[number - 1], number));
    redraw(this.steps, frames.map((frame, number) => element("li", null, button(frame, number))),
      ending && element("li", { class: "ending" }, ending));
  }

  drawMoment() {
    const { picture, frames } = this.story, state = this.states[this.now], before = this.states[this.now - 1] ?? null;
    const keys = [...(this.worth && !this.whole ? this.worth : Object.keys({ ...before, ...state }))];
    const { changes } = frames[this.now];
    if (isPicture(state)) {
      redraw(this.services, keys.some(isService) && drawPicture(state, before, new Set(keys.filter(isService))));
      redraw(this.state, drawPicture(state, before, new Set(keys.filter((key) => !isService(key))), this.menu), this.wholeChoice(),
        picture && drawLanes(picture), changes.length > 0 && changeTable(changes));
    } else redraw(this.state, drawFields(state, before, new Set(keys)), this.wholeChoice());
  }

  wholeChoice() {
    const onchange = ({ target }) => {
      this.whole = target.checked;
      this.drawMoment();
    };
    return this.worth && element("label", { class: "all" },
      element("input", { type: "checkbox", "data-key": "whole", checked: this.whole, onchange }), " Also show what never changes");
  }

  revealStep() {
    reveal(this.steps, this.steps.children[this.now]);
    const diagram = this.trace.querySelector(".diagram");
    if (diagram) revealInLanes(diagram, diagram.querySelector(".current"));
  }
}
