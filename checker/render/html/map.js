// The map of dependencies. An event colours the boxes that go down, and a chosen box shows those that fail with it.

const MOST_OPEN = 60, MOST_PARTS = 14, LEAST_ZOOM = 0.72, MOST_LISTED = 8, MOST_FILLED = 10, NARROW = 620, CUT_WIDTH = 260, WORST = -1, NONE = -1;
const COUNTED = { down: "down", stuck: "stuck", unknown: "without an answer", accepted: "tolerated", maybe: "may fail", some: "failing in part" };
const FATE_LEVELS = { fails: "down", "fails in part": "some", "may fail": "maybe", "cannot start": "stuck", "may not start": "maybe" };
const plural = (count, one, many) => `${count} ${count === 1 ? one : many}`;

/** A label as [head, tail]. If it is too long, the head is cut, so the tail begins where it differs from all others. */
function divisible(label, labels) {
  const shared = (other) => [...label].findIndex((letter, n) => letter !== other[n]);
  const common = Math.max(0, ...labels.filter((other) => other !== label).map(shared));
  const start = Math.max(label.lastIndexOf("/", common), label.lastIndexOf(".", common), label.lastIndexOf("-", common));
  return start > 8 ? [label.slice(0, start), label.slice(start)] : ["", label];
}

/** A part of the map that can be folded. Its heading has a square for each box. */
function folded(part, body, open) {
  const dots = element("span", { class: "dots", "aria-hidden": "true" }), sum = element("small");
  const view = element("details", { class: "part", open }, element("summary", null, element("strong", null, part.title), dots, sum), body);
  return { ...part, body, dots, sum, view, lines: [] };
}

class MapView {
  /** onchange is called after every choice. */
  constructor(map, onchange) {
    Object.assign(this, map, { onchange, event: map.events.length > 1 ? WORST : 0, chosen: NONE, fates: new Map(), width: 0 });
    this.buttons = this.boxes.map((box, number) => element("button", {
      type: "button", title: box.label, onclick: () => this.choose(number === this.chosen ? NONE : number),
      onpointerenter: () => this.trace(number), onfocus: () => this.trace(number), onpointerleave: () => this.trace(NONE), onblur: () => this.trace(NONE),
    }));
    const labels = this.boxes.map((box) => box.label);
    this.labels = labels.map((label) => divisible(label, labels));
    this.ranked = this.byReach();
    this.parts = this.divided();
    this.area = element("div", { class: "parts" }, this.parts.filter((part) => !part.within).map((part) => part.view));
    this.side = element("aside", { class: "side", "aria-live": "polite", "aria-label": "Details" });
    this.choices = this.eventChoices();
    this.view = element("section", { class: "map", "aria-label": "Map", onkeydown: (event) => event.key === "Escape" && this.leave() },
      element("div", { class: "choices" }, this.choices, this.boxes.length > MOST_OPEN / 3 && this.finder()),
      element("div", { class: "beside" }, element("div", null, this.area, this.legend()), this.side));
  }

  /** To be called when the view is in the page. */
  settle() {
    this.paint();
    this.arrange();
    addEventListener("resize", () => this.arrange());
  }

  statusOf(number, event = this.event) {
    const box = this.boxes[number];
    return box.statuses[event === WORST ? box.worst : event];
  }

  /** Such as "3 down, 1 may fail". */
  tally(numbers, event, most) {
    const counts = Object.entries(COUNTED).map(([level, word]) => [numbers.filter((n) => this.statusOf(n, event).level === level).length, word]);
    return counts.filter(([count]) => count).slice(0, most).map((each) => each.join(" ")).join(", ") || "no outage";
  }

  eventChoices() {
    const all = [...this.boxes.keys()];
    const choice = (number, label) => {
      const level = Object.keys(COUNTED).find((each) => all.some((n) => this.statusOf(n, number).level === each)) || "ok";
      return element("label", { class: `level-${level}` },
        element("input", { type: "radio", name: "event", value: number, onclick: () => this.show(number, NONE) }),
        element("span", null, label, element("small", null, this.tally(all, number, 1))));
    };
    return element("div", { class: "events", role: "radiogroup", "aria-label": "Event" },
      this.events.length > 1 && choice(WORST, "worst of all"), this.events.map((event, number) => choice(number, event.name)));
  }

  finder() {
    const onchange = ({ target }) => {
      const found = [(box) => box.label === target.value, (box) => box.label.includes(target.value)].map((test) => this.boxes.findIndex(test)).find((n) => n >= 0);
      if (target.value && found !== undefined) this.goTo(found);
    };
    return [element("input", { type: "search", list: "labels", placeholder: "Find a Service", "aria-label": "Find a Service", onchange }),
      element("datalist", { id: "labels" }, this.boxes.map((box) => element("option", { value: box.label })))];
  }

  // ---------------------------------------------------------------- parts

  /** The widely needed boxes, then each connected part with the worst first, then the rest. A large map folds its later parts. */
  divided() {
    const all = [...this.boxes.keys()], isDown = (n) => this.statusOf(n).level === "down";
    const harm = ({ boxes }) => boxes.reduce((sum, n) => sum + (this.boxes[n].role === "address" ? 1000 : 1) * (isDown(n) ? 10 : 1), 0);
    const lost = (n) => isDown(n) * (1 + (this.statusOf(n).seconds ?? 1e9));
    const connected = connectedParts(this.links.filter((link) => !this.boxes[link.needed].callers)).sort((a, b) => harm(b) - harm(a));
    const placed = new Set(connected.flatMap((part) => part.boxes)), left = all.filter((n) => !placed.has(n)).sort((a, b) => lost(b) - lost(a));
    const named = (part) => ({ ...part, title: `${this.boxes[part.boxes[0]].label} and ${part.boxes.length - 1} more` });
    const parts = [
      { title: "Needed by many", boxes: left.filter((n) => this.boxes[n].callers) },
      ...connected.map(named),
      { title: this.links.length ? "Others" : "No dependencies were found", boxes: left.filter((n) => !this.boxes[n].callers) },
    ].filter((part) => part.boxes.length);
    const folds = all.length > (innerWidth < NARROW ? MOST_OPEN / 3 : MOST_OPEN);
    let room = MOST_OPEN / 6;
    const made = parts.map((part) => {
      const body = part.links ? element("div", { class: "drawing" })
        : element("div", { class: this.boxes[part.boxes[0]].callers ? "grid wide" : "grid" }, part.boxes.map((n) => this.buttons[n]));
      const open = room > 0 && (room -= part.boxes.length) > -MOST_OPEN;
      return folds ? folded(part, body, open) : { ...part, body, lines: [], view: element("div", { class: part.links ? "part drawn" : "part" }, !part.links && element("h4", null, part.title), body) };
    });
    const later = folds ? made.filter((part) => part.links).slice(MOST_PARTS) : [];
    if (later.length < 2) return made;
    const rest = folded({ title: `${later.length} more groups`, boxes: later.flatMap((part) => part.boxes) }, element("div", { class: "inner" }, later.map((part) => part.view)), false);
    for (const part of later) part.within = rest;
    made.splice(made.indexOf(later.at(-1)) + 1, 0, rest);
    return made;
  }

  arrange() {
    const width = this.area.clientWidth - 8;
    if (width === this.width) return;
    this.width = width;
    const pen = document.createElement("canvas").getContext("2d"), isAddress = (n) => this.boxes[n].role === "address";
    pen.font = `600 13px ${getComputedStyle(this.area).fontFamily}`;
    const length = (text) => pen.measureText(text).width;
    const widthOf = (n) => {
      const box = this.boxes[n], status = Math.max(...box.statuses.map((each) => length(each.text)), length("cannot start"));
      return Math.ceil((isAddress(n) ? 32 : 24) + Math.max(length(box.label), (Math.min(status, 110) + length(this.about(box))) * 0.9 + 8, status * 0.9));
    };
    // A name is cut only if the window has no room for it.
    const fitted = (part) => {
      const whole = inColumns(part, isAddress, widthOf);
      return whole.width * LEAST_ZOOM <= width ? whole : inColumns(part, isAddress, (n) => Math.min(CUT_WIDTH, widthOf(n)));
    };
    for (const part of this.parts.filter((each) => each.body.classList.contains("grid"))) {
      part.body.style.setProperty("--widest", `${Math.max(...part.boxes.map(widthOf))}px`);
    }
    for (const part of this.parts.filter((each) => each.links)) {
      const laid = width < NARROW ? inRows(part, isAddress, width) : fitted(part);
      part.lines = laid.lines.map(({ link, path, head }) => ({ link, view: shape("g", { class: link.is_certain ? "certain" : "guess" }, shape("path", { d: path }), shape("path", { class: "head", d: head })) }));
      const boxes = laid.places.map(({ box, x, y, width }) => {
        Object.assign(this.buttons[box].style, { left: `${x}px`, top: `${y}px`, width: `${width}px` });
        return this.buttons[box];
      });
      const sheet = element("div", null, shape("svg", { width: laid.width, height: laid.height, "aria-hidden": "true" }, part.lines.map((line) => line.view)), boxes);
      sheet.style.zoom = Math.max(LEAST_ZOOM, Math.min(1, width / laid.width));
      part.body.replaceChildren(sheet);
    }
    this.paintLines();
  }

  // ---------------------------------------------------------------- choices

  show(event, chosen) {
    this.event = this.events[event] ? event : this.events.length > 1 ? WORST : 0;
    this.chosen = this.boxes[chosen] ? chosen : NONE;
    this.fates = new Map(this.chosen === NONE ? [] : this.boxes[chosen].fates);
    this.paint();
    this.onchange();
  }

  choose(number) {
    this.show(this.event, number);
    if (number === NONE || getComputedStyle(this.side).bottom === "auto") return;
    // The details are a sheet at the bottom of the window, so the box and its neighbours move up.
    for (const each of [this.buttons[number].closest(".part"), this.buttons[number]]) each.scrollIntoView({ block: "nearest" });
  }

  leave() {
    const before = this.buttons[this.chosen];
    this.choose(NONE);
    before?.focus({ preventScroll: true });
  }

  /** Chooses a box that may be out of sight. */
  goTo(number) {
    for (const part of this.parts) if (part.boxes.includes(number)) part.view.open = true;
    this.choose(number);
    this.buttons[number].focus({ preventScroll: true });
    this.buttons[number].scrollIntoView({ block: "nearest", inline: "nearest" });
  }

  /** The style of a box: from the event, or from the effect of the chosen box on it. */
  lookOf(number) {
    if (this.chosen === NONE) return this.statusOf(number);
    if (number === this.chosen) return { level: "down", text: "if down", seconds: 0 };
    const fate = this.fates.get(number);
    return { level: FATE_LEVELS[fate] || "apart", text: fate || "", seconds: 0 };
  }

  about(box) {
    return [box.single_point && "◆", box.pods + (box.role === "proxy" ? ", proxy" : box.callers ? ", needed" : ""), box.callers && `${box.role === "proxy" ? "for" : "by"} ${box.callers}`].filter(Boolean).join(" ");
  }

  /** If most boxes of a large map are down, red says nothing. Then only those that take most with them stay filled. */
  muted() {
    const down = this.ranked.filter((n) => this.statusOf(n).level === "down");
    const isCrowded = this.chosen === NONE && down.length > Math.max(2 * MOST_FILLED, this.boxes.length / 2);
    const filled = down.filter((n) => this.reach(this.boxes[n]).some(Boolean)).slice(0, MOST_FILLED);
    return new Set(isCrowded ? this.ranked.filter((n) => !filled.includes(n)) : []);
  }

  paint() {
    for (const input of this.choices.querySelectorAll("input")) input.checked = this.chosen === NONE && Number(input.value) === this.event;
    const muted = this.muted();
    this.boxes.forEach((box, number) => {
      const { level, text, seconds } = this.lookOf(number), button = this.buttons[number], bar = element("i");
      bar.style.width = `${seconds === null ? 100 : Math.min(100, (100 * Math.log1p(seconds / 5)) / Math.log1p(720))}%`;
      button.className = `box ${box.role} level-${level}${box.single_point ? " single" : ""}${muted.has(number) ? " muted" : ""}`;
      button.setAttribute("aria-pressed", number === this.chosen);
      button.setAttribute("aria-label", [box.label, box.role, box.pods, box.single_point && "single point of failure", text].filter(Boolean).join(", "));
      button.replaceChildren(element("strong", null, this.labels[number].map((text) => element("em", null, text))), element("span", null, element("b", null, text), element("small", null, this.about(box))), level === "ok" ? "" : bar);
    });
    for (const { boxes, dots, sum } of this.parts.filter((part) => part.dots)) {
      const falling = boxes.filter((n) => this.fates.has(n)).length;
      dots.replaceChildren(...boxes.map((n) => element("i", { class: `level-${this.lookOf(n).level}` })));
      sum.textContent = this.chosen === NONE ? this.tally(boxes, this.event, 1) : falling ? `${falling} affected` : "";
    }
    this.paintLines();
    this.side.classList.toggle("chosen", this.chosen !== NONE);
    this.side.replaceChildren(element("div", null, this.chosen === NONE ? this.overview() : this.details()));
  }

  /** Highlights the lines of the box under the pointer. */
  trace(number) {
    for (const { link, view } of this.parts.flatMap((part) => part.lines)) view.classList.toggle("traced", link.caller === number || link.needed === number);
  }

  paintLines() {
    const falls = (n) => n === this.chosen || /fail/.test(this.fates.get(n) || "");
    for (const { link, view } of this.parts.flatMap((part) => part.lines)) {
      const carries = this.chosen !== NONE && falls(link.needed) && this.fates.has(link.caller) && link.fate !== "";
      view.classList.toggle("carries", carries);
      view.classList.toggle("perhaps", carries && this.fates.get(link.caller).startsWith("may"));
      view.classList.toggle("faint", this.chosen !== NONE && !carries && link.caller !== this.chosen);
      if (carries) view.parentNode.append(view);
    }
  }

  // ---------------------------------------------------------------- words

  legend() {
    const line = (kind) => shape("svg", { width: 34, height: 10, "aria-hidden": "true" }, shape("g", { class: kind }, shape("path", { d: "M0 5H27" }), shape("path", { class: "head", d: arrowhead(34, 5, 1) })));
    const items = [
      this.boxes.some((box) => box.role === "address") && [element("i", { class: "pill" }), " address"],
      this.links.some((link) => link.is_certain) && [line("certain"), " needs"],
      this.links.some((link) => !link.is_certain) && [line("guess"), " is guessed to need"],
      this.boxes.some((box) => box.single_point) && "◆ single point of failure",
      ...this.notes,
    ];
    return element("ul", { class: "key" }, items.filter(Boolean).map((item) => element("li", null, item)));
  }

  /** A heading and boxes to go to, each with a remark. */
  listed(heading, entries) {
    if (!entries.length) return null;
    const items = entries.map(([number, remark]) => element("li", null,
      element("button", { type: "button", class: "name", onclick: () => this.goTo(number) }, this.boxes[number].label), " ", element("small", null, remark)));
    const rest = items.length > MOST_LISTED + 1 ? items.splice(MOST_LISTED) : [];
    return [element("h4", null, heading), element("ul", null, items),
      rest.length ? element("details", null, element("summary", null, `${rest.length} more`), element("ul", null, rest)) : null];
  }

  /** How many addresses and Services fail with a box, and how many more may. */
  reach(box) {
    const count = (test, isAddress) => box.fates.filter(([n, fate]) => test.test(fate) && (this.boxes[n].role === "address") === isAddress).length;
    return [count(/^fails/, true), count(/^may fail/, true), count(/^fails/, false), count(/^may fail/, false)];
  }

  /** The boxes in the order of their findings, and the others by the addresses and then the Services that they take down. */
  byReach() {
    const weights = this.boxes.map((box) => this.reach(box)).map(([a, maybeA, s, maybeS]) => [a + maybeA / 2, s + maybeS / 2]);
    return [...this.boxes.keys()].sort((a, b) => this.boxes[a].rank - this.boxes[b].rank || weights[b][0] - weights[a][0] || weights[b][1] - weights[a][1]);
  }

  reachText(box) {
    const [addresses, maybeAddresses, services, maybeServices] = this.reach(box);
    const both = (a, s) => [a && plural(a, "address", "addresses"), s && plural(s, "Service", "Services")].filter(Boolean).join(" and ");
    const [sure, maybe] = [both(addresses, services), both(maybeAddresses, maybeServices)];
    return [sure && `takes ${sure} with it`, maybe && (sure ? `maybe ${maybeAddresses + maybeServices} more` : `may take ${maybe} with it`)].filter(Boolean).join(", ");
  }

  overview() {
    const all = [...this.boxes.keys()], single = this.ranked.filter((n) => this.boxes[n].single_point);
    return [
      element("h3", null, this.event === WORST ? `The worst of ${this.events.length} events` : `When ${this.events[this.event].says}`),
      element("p", null, `${all.length} on the map: ${this.tally(all, this.event)}.`),
      this.muted().size > 0 && element("p", null, "The filled boxes take most with them."),
      this.listed("◆ Single points of failure", single.map((n) => [n, this.reachText(this.boxes[n]) || this.boxes[n].single_point])),
      element("p", { class: "note" }, "Choose a box to see what falls with it."),
    ];
  }

  details() {
    const box = this.boxes[this.chosen];
    const falling = Object.keys(FATE_LEVELS).flatMap((fate) => box.fates.filter((each) => each[1] === fate).sort((a, b) => a[0] - b[0]));
    const outcome = (status, number) => element("li", { class: `level-${status.level}` }, `${this.events[number].name}: `,
      box.stories[number] === null ? element("b", null, status.text) : storyButton(box.stories[number], status.text, { class: "name", "aria-label": `${status.text}: show the trace` }),
      " ", element("small", null, status.note));
    return [
      element("header", null, element("h3", null, box.label), element("button", { type: "button", class: "close", onclick: () => this.leave() }, "Close")),
      box.single_point && element("p", null, `◆ A single point of failure: ${box.single_point}.`),
      box.role !== "address" && (this.listed("While it is down", falling) || element("p", null, "Nothing is known to fall with it.")),
      this.listed("It needs", this.links.filter((link) => link.caller === this.chosen).map((link) => [link.needed, link.why])),
      element("h4", null, "In each event"), element("ul", null, box.statuses.map(outcome)),
    ];
  }
}
