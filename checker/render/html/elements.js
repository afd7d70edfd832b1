"use strict";
// Builds elements from data. Every page begins with this file.

/** An element. Every text becomes text, whatever it holds. Attributes that begin with "on" are event listeners. */
function element(name, attributes, ...children) {
  return filled(document.createElement(name), attributes, children);
}

// The browser knows the name of this namespace, so the page needs no address.
const SVG = new DOMParser().parseFromString("<svg/>", "text/html").body.firstChild.namespaceURI;

/** An SVG element. */
function shape(name, attributes, ...children) {
  return filled(document.createElementNS(SVG, name), attributes, children);
}

/** The listeners of each element, which a redraw hands over to the element that is already in the page. */
const listeners = new WeakMap();

function filled(made, attributes, children) {
  for (const [key, value] of Object.entries(attributes || {})) {
    // A listener that returns false would cancel its event, so its value is dropped. It may call preventDefault.
    if (key.startsWith("on")) listeners.set(made, { ...listeners.get(made), [key]: (event) => { value(event); } });
    else if (value !== false && value !== null && value !== undefined) made.setAttribute(key, value === true ? "" : value);
  }
  made.append(...children.flat(Infinity).filter((child) => child || child === 0));
  return Object.assign(made, listeners.get(made));
}

const LONG_NAME = /(\S{20,})/, BETWEEN_PARTS = /(?<=[_(/,.])(?=[a-z])|(?=\[)/i;

/** A text whose lines may end between the parts of a long name or path, so that none has to end within a word. */
function breakable(words) {
  const divided = (name) => name.split(BETWEEN_PARTS).flatMap((part, n) => (n ? [element("wbr"), part] : [part]));
  return words.split(LONG_NAME).flatMap((piece) => (LONG_NAME.test(piece) ? divided(piece) : [piece]));
}

/** Such as 10s, 2m10 or 1h05. */
function duration(seconds) {
  if (seconds < 60) return `${seconds}s`;
  const [large, small, unit] = seconds < 3600
    ? [Math.floor(seconds / 60), seconds % 60, "m"]
    : [Math.floor(seconds / 3600), Math.floor((seconds % 3600) / 60), "h"];
  return `${large}${unit}${small ? String(small).padStart(2, "0") : ""}`;
}

const MOST_LINES = 8;

/** Headings with their lines. Of more than `most` lines, all but the first are folded. */
function factList(facts, most = MOST_LINES) {
  const paragraph = (line) => element("p", { class: line.startsWith(" ") && "inner" }, breakable(line.trim()));
  const rows = facts.filter(([, lines]) => lines.length).map(([heading, lines]) => [
    element("dt", null, heading),
    element("dd", null, lines.length <= most ? lines.map(paragraph)
      : [paragraph(lines[0]), element("details", null, element("summary", null, `${lines.length - 1} more lines`), lines.slice(1).map(paragraph))]),
  ]);
  return rows.length ? element("dl", { class: "facts" }, rows) : null;
}

/** Code with a button that copies `text`, unless that is empty. */
function copyable(shown, text = shown) {
  const code = element("pre", { tabindex: 0 }, element("code", null, shown));
  const button = element("button", { type: "button", class: "copy", onclick: copy }, "Copy");
  function copy() {
    const done = navigator.clipboard ? navigator.clipboard.writeText(text) : Promise.reject();
    done.then(() => { button.textContent = "Copied"; }, select);
    setTimeout(() => { button.textContent = "Copy"; }, 2000);
  }
  /** Without access to the clipboard, only what is on the page can be copied. */
  function select() {
    code.firstChild.textContent = text;
    getSelection().selectAllChildren(code);
    button.textContent = document.execCommand("copy") ? "Copied" : "Selected";
  }
  return element("div", { class: "copyable" }, code, text ? button : null);
}
