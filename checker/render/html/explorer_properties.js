// The explorer's list of properties. Those that need attention stay in view, and those that hold are folded.

const STATES = { error: "bad", broken: "bad", reached: "good", "breaks later": "waiting", "not yet": "waiting", "true now": "", holds: "good" };

/** The words before a claim. A broken one may be true again by now. */
const leadOf = (one) => ({ broken: `False at step ${one.at}: `, error: `After step ${one.at}: `, "not yet": "Not yet true: " })[one.state] || "";

const isHolding = ([one]) => one.state === "holds" || one.state === "true now";

/** The properties, the broken ones first. Others with the same name and state are one entry. */
function propertyList() {
  const entries = [...Map.groupBy(view.properties, (one, number) => (one.is_decided ? number : `${one.state} ${one.name}`)).values()];
  const holding = entries.filter(isHolding), bad = view.properties.filter((one) => STATES[one.state] === "bad").length;
  return [
    element("h2", { class: bad > 0 && "struck" }, bad ? `${bad} broken so far` : "No property is broken so far"),
    view.causes.filter(([pod]) => !pod).map(([, cause]) => element("p", { class: "cause" }, breakable(cause))),
    element("ul", { class: "pressing" }, entries.filter((each) => !isHolding(each)).map(propertyEntry)),
    holding.length > 0 && element("details", { class: "holding" },
      element("summary", { "data-key": "holding" }, `${holding.length} ${holding.length === 1 ? "holds" : "hold"}`),
      element("ul", null, holding.map(propertyEntry))),
  ];
}

function propertyEntry(alike) {
  const [one] = alike, names = alike.map((each) => each.object).filter(Boolean);
  const blamed = alike.length === 1 && one.blamed.length ? ` (${one.blamed.join(", ")})` : "";
  const onclick = () => go(view.choices, one.at);
  return element("li", { class: STATES[one.state] },
    element("span", { class: "really" }, one.state), " ", element("strong", null, one.name), " ",
    element("small", null, names.length > 2 ? `${names.length} objects` : names.join(", ")), " ",
    one.is_decided && one.at !== view.at && element("button", { type: "button", "data-key": `show ${one.name} ${one.object}`, onclick }, `Show step ${one.at}`),
    element("p", null, one.says ? `${leadOf(one)}${one.says}${blamed}` : one.doc));
}
