// Changes a part of the page in place. An element that stays keeps its focus, its drag and its scroll position.
// A `data-key` says which elements are the same before and after, so a control never turns into another action.

/** Whether each fold was open when it was last in the page, by the key of its summary. */
const folds = new Map();

/** Makes a region look as if it had these children, which have to be new elements. */
function redraw(region, ...children) {
  const summaries = () => region.querySelectorAll("summary[data-key]");
  for (const summary of summaries()) folds.set(summary.dataset.key, summary.parentNode.open);
  const focused = region.contains(document.activeElement) && document.activeElement;
  patchChildren(region, element("div", null, children));
  for (const summary of summaries()) summary.parentNode.open = folds.get(summary.dataset.key) ?? summary.parentNode.open;
  if (focused && focused !== document.activeElement) refocus(region, focused.dataset.key);
}

/** Focuses the control with a key. If it is gone, the focus goes to the pane around it, where Enter does nothing. */
function refocus(region, key) {
  const again = key && region.querySelector(`[data-key="${CSS.escape(key)}"]`);
  again?.focus({ preventScroll: true });
  if (again !== document.activeElement) region.closest("[tabindex]").focus({ preventScroll: true });
}

/** What two nodes have in common if one may take the place of the other. */
function identityOf(node) {
  if (node.nodeType === Node.TEXT_NODE) return "";
  const fold = node.localName === "details" && node.firstChild.dataset.key;
  return `${node.localName} ${node.dataset.key || fold || (node.localName === "button" ? node.textContent : node.classList[0])}`;
}

function patchChildren(parent, model) {
  const spare = Map.groupBy(parent.childNodes, identityOf);
  const pairs = [...model.childNodes].map((wanted) => [spare.get(identityOf(wanted))?.shift(), wanted]);
  for (const node of [...spare.values()].flat()) node.remove();  // first, so that the others need not move
  let place = parent.firstChild;
  for (const [kept, wanted] of pairs) {
    if (kept === place) place = place.nextSibling;
    else parent.insertBefore(kept ?? wanted, place);
    if (kept) patch(kept, wanted);
  }
}

function patch(node, model) {
  if (node.nodeType === Node.TEXT_NODE) {
    if (node.data !== model.data) node.data = model.data;
    return;
  }
  patchAttributes(node, model);
  for (const name in listeners.get(node)) node[name] = null;
  listeners.set(node, listeners.get(model));
  Object.assign(node, listeners.get(model));
  patchChildren(node, model);
}

function patchAttributes(node, model) {
  for (const name of new Set([...node.getAttributeNames(), ...model.getAttributeNames()])) {
    const value = model.getAttribute(name);
    if (name === "open" || value === node.getAttribute(name)) continue;  // only the user opens and closes a fold
    if (value === null) node.removeAttribute(name);
    else node.setAttribute(name, value);
    if (name === "value") node.value = value;  // a field that was edited no longer follows its attribute
  }
}
