// Shows stored answers of what-if, and counterexamples, on the map. It decides nothing itself.
(() => {
  "use strict";
  const map = document.getElementById("map");
  if (!map) return;
  const { views, present, opening, replays, shared } = JSON.parse(map.dataset.map);
  const drawings = [...map.querySelectorAll(".view")];
  const find = (name) => document.getElementById(`map-${name}`);
  const [back, next] = find("steps").children;
  // `position` is the step of a counterexample, or the index of an outcome. Null is the default.
  const START = { steps: [], repaired: false, healthy: false, replay: "", position: null };
  const MOST_SUGGESTIONS = 6;
  let chosen = START;
  let shown = {};

  const view = () => views[Number(chosen.repaired)];
  const faultOf = (step) => view().faults.find((fault) => fault.step === step);
  const answerTo = (faults) => shared[view().answers[faults.map((fault) => view().faults.indexOf(fault)).join()]];
  const drawing = () => drawings[Number(chosen.repaired)];
  const faultsOn = (part) => view().faults.filter((fault) => fault.part === part);
  // The files can record a state other than the healthy one from which all faults start.
  const hasTwoStarts = () => Boolean(present) && !(chosen.steps.length || chosen.repaired || chosen.replay);
  // With the fix, the map shows the faults of a counterexample in place of its steps.
  const fixResult = () => (chosen.repaired ? replays[chosen.replay]?.fix_result : undefined);
  const isPlaying = () => Boolean(chosen.replay) && !fixResult();
  const applied = () => (chosen.replay ? fixResult()?.faults ?? [] : chosen.steps.map(faultOf));
  const appliedSteps = () => applied().map(({ step }) => step);
  const mode = () => map.querySelector("[name=action]:checked")?.value ?? find("kill")?.value;

  // A sequence that is not stored is ruled out only by one of its earlier faults.
  function canFollow(steps, fault) {
    const isRefused = (faults) => answerTo(faults)?.isRefused;
    const earlier = steps.map(faultOf).filter(Boolean);
    if (answerTo([...earlier, fault])) return !isRefused([...earlier, fault]);
    return !earlier.some((one) => one.removes.includes(fault.part) || isRefused([one, fault]));
  }

  // Returns the fault that a click causes. Whatever the action, a link, site or witness can fail.
  function offered(part) {
    const own = faultsOn(part);
    const fault = own.find(({ action }) => action === mode()) ?? (part.startsWith("node ") ? undefined : own[0]);
    return fault && canFollow(appliedSteps(), faultOf(fault.step)) ? fault : undefined;
  }

  function thaw() {
    const last = applied().at(-1);
    const thaws = last?.action === "freeze" ? faultsOn(last.part).filter(({ action }) => action === "thaw") : [];
    return thaws.find((fault) => canFollow(appliedSteps(), faultOf(fault.step)));
  }

  function element(tag, text, className = "") {
    return Object.assign(document.createElement(tag), { textContent: text, className });
  }

  // A counterexample opens on its last step, which shows the failure.
  function counterexample({ headline, why, mark, steps }) {
    if (!steps.length) {
      return { heading: "The map cannot draw this failure.", verdict: "A check fails", mark, summary: headline };
    }
    const last = steps.length - 1;
    const position = Math.min(chosen.position ?? last, last);
    return {
      ...steps[position], position, count: steps.length, mark, verdict: "Counterexample", summary: headline,
      heading: position ? `Step ${position} of ${last}.` : "Start.",
      trace: steps.slice(Math.min(position, 1), position + 1).map(({ text }) => text),
      brief: steps[position].text,
      why: position === last && why ? `Why: ${why}` : "",
    };
  }

  // Suggestions come from the stored answers, so that the map can show every one of them.
  function harmfulAfter(faults) {
    const losses = view().faults.filter(({ action, part }) => action === "fail" && !part.startsWith("connection "));
    return losses.filter((fault) => faultOf(fault.step) === fault && answerTo([...faults, fault])?.isHarmful);
  }

  function suggestion(fault) {
    const button = element("button", fault.title);
    button.addEventListener("click", () => add(fault));
    return button;
  }

  // What the page says of the chosen faults, or of the step of the counterexample.
  function contents() {
    if (isPlaying()) return counterexample(replays[chosen.replay]);
    const faults = applied();
    const showsFiles = hasTwoStarts() && !chosen.healthy;
    const otherwise = fixResult() ? `Without the fix: ${replays[chosen.replay].headline}` : "No fault.";
    const heading = showsFiles ? "The state in the files." : faults.map((fault) => `${fault.title}.`).join(" Then: ") || otherwise;
    const answer = fixResult() ?? (showsFiles ? present : answerTo(faults));
    if (!answer) {
      const remark = `This page does not include this scenario. To see the result, ${chosen.repaired ? "apply the fix and run" : "run"}:`;
      const command = faults.map((fault) => fault.typed).join(" ");
      return { heading, faults, verdict: "Not precomputed", mark: "note", remark, command };
    }
    const count = answer.outcomes?.length ?? 0;
    const position = Math.min(chosen.position ?? 0, count - 1);
    const outcome = shared[answer.outcomes?.[position]];
    // Green would contradict a review that did not pass.
    const mark = answer.mark === "pass" && map.dataset.result !== "pass" && !fixResult() ? "note" : answer.mark;
    const suggested = showsFiles || fixResult() || mark === "fail" ? [] : harmfulAfter(faults).slice(0, MOST_SUGGESTIONS);
    return {
      ...outcome, heading, faults, check: answer.check, count, position, verdict: answer.verdict, mark, suggested,
      remark: shared[answer.remark], assumed: shared[answer.assumed],
      troubled: shared[outcome?.troubled], lines: shared[outcome?.lines], hypothesis: shared[outcome?.hypothesis],
    };
  }

  function drawBoxes() {
    for (const one of drawings) one.hidden = one !== drawing();
    find("unsure").hidden = true;
    for (const button of drawing().querySelectorAll("[data-part]")) {
      const fault = shown.faults?.findLast(({ part, step }) => part === button.dataset.part || faultsOn(button.dataset.part).some((one) => one.step === step));
      button.setAttribute("aria-pressed", String(fault !== undefined));
      button.setAttribute("aria-disabled", String(!fault && !offered(button.dataset.part)));
      button.dataset.action = fault?.action ?? "";
      if (button.dataset.state === undefined) continue;
      const state = shared[shown.parts?.[button.dataset.state]];
      button.dataset.look = state?.look ?? "";
      button.classList.toggle("cut", Boolean(state?.cut));
      const words = [state?.text, state?.cut && !isPlaying() && "isolated", fault?.action === "drain" && "drained"];
      button.querySelector(".state").textContent = words.filter(Boolean).join(", ");
      button.querySelector(".cause").textContent = state?.cause ? `cause: ${state.cause}` : "";
      button.querySelector(".side")?.replaceChildren(state?.side ?? "");
      button.querySelector(".roles").replaceChildren(...(state?.roles ?? []).map((role) => element("span", `${role} `, role.startsWith("⚠") ? "violation" : "")));
      if (state?.roles.some((role) => role.endsWith("?"))) find("unsure").hidden = false;
    }
  }

  function drawStorage() {
    for (const copy of drawing().querySelectorAll("[data-site]")) {
      const isLost = shown.faults?.some(({ part, action }) => part === copy.dataset.site && action === "fail");
      copy.dataset.look = isLost ? "down" : "";
      copy.querySelector(".state").textContent = isLost ? "(down)" : "";
    }
  }

  function drawVotes() {
    find("votes").replaceChildren(...(shared[shown.votes] ?? []).map((side) => {
      const item = element("li", "", side.mark);
      item.append(element("span", side.label, "side"), ` ${side.nodes}: `, element("strong", side.verdict));
      for (const count of side.counts) {
        const [tally, gauge] = [element("div", count.text, "tally"), element("span", "", "gauge")];
        for (const key of ["present", "total", "needed"]) gauge.style.setProperty(`--${key}`, count[key]);
        tally.prepend(gauge);
        item.append(tally);
      }
      return item;
    }));
  }

  function drawLines() {
    const [boxes, buttons] = ["box", "part"].map(
      (key) => new Map([...drawing().querySelectorAll(`[data-${key}]`)].map((one) => [one.dataset[key], one])),
    );
    const wires = view().wires.map(({ kind, part, ends }, number) => ({
      part, ends, button: buttons.get(part), classes: `${kind} ${shared[shown.wires]?.[number] ?? ""}`,
      isOffered: kind !== "connection" || mode() === "disconnect",
    }));
    const streams = shared[shown.streams] ?? [];
    find("streams").replaceChildren(...streams.map(([from, to, mode]) => element("li", `${from} to ${to}: ${mode}`, mode)));
    wires.push(...streams.map(([from, to, mode]) => ({ ends: [`node ${from}`, `node ${to}`], classes: `stream ${mode}` })));
    drawWires(drawing(), wires.map((wire) => ({ ...wire, ends: wire.ends.map((end) => boxes.get(end)) })));
  }

  function show(wanted) {
    chosen = { ...wanted, repaired: wanted.repaired && views.length > 1 };
    // The advised change may add or remove a part, and an address may be that of another page.
    chosen.steps = chosen.steps.filter(faultOf).reduce((kept, step) => (canFollow(kept, faultOf(step)) ? [...kept, step] : kept), []);
    if (find("repaired")) find("repaired").checked = chosen.repaired;
    if (find("replay")) find("replay").value = chosen.replay;
    shown = contents();
    map.dataset.mode = mode();
    find("faults").textContent = shown.heading;
    find("outcome").className = `outcome ${shown.mark}`;
    find("verdict").firstElementChild.textContent = `${shown.verdict}.`;
    find("verdict").lastElementChild.textContent = shown.remark ?? "";
    find("check").textContent = shown.check ?? "";
    find("summary").textContent = shown.summary ?? "";
    for (const list of ["troubled", "lines", "trace"]) {
      find(list).replaceChildren(...(shown[list] ?? []).map((line) => element("li", line)));
    }
    find("assumed").hidden = !shown.assumed;
    find("assumed").lastElementChild.textContent = shown.assumed ?? "";
    if (shown.trace) find("trace").start = shown.position + 1 - shown.trace.length;
    find("why").textContent = shown.why ?? "";
    find("scope").hidden = !(map.dataset.result === "pass" && shown.mark === "fail");
    find("next").hidden = !shown.suggested?.length;
    find("next").lastElementChild.replaceChildren(...(shown.suggested ?? []).map(suggestion));
    find("brief").className = shown.mark;
    find("brief").firstElementChild.textContent = `${shown.verdict}.`;
    find("brief").lastElementChild.textContent = shown.brief ?? shown.heading;
    find("command").hidden = !shown.command;
    find("command").querySelector("span").textContent = shown.command ?? "";
    find("steps").hidden = !(shown.count > 1);
    back.setAttribute("aria-disabled", String(shown.position === 0));
    next.setAttribute("aria-disabled", String(shown.position >= shown.count - 1));
    find("hypothesis").textContent = shown.hypothesis ?? "";
    find("start").hidden = !hasTwoStarts();
    find("healthy").checked = Boolean(chosen.healthy);
    find("left-out").textContent = chosen.replay ? "" : view().leftOut;
    find("thaw").hidden = !thaw();
    find("thaw").textContent = `Then ${thaw()?.step}`;
    drawBoxes();
    drawStorage();
    drawVotes();
    drawLines();
  }

  // What the reader chose is in the address, to be sent to others. It is in the query, because a
  // link to another part of the page replaces the fragment.
  function choose(changes) {
    show({ ...chosen, replay: "", position: null, ...changes });
    const query = new URLSearchParams(chosen.steps.map((step) => ["fault", step]));
    if (chosen.repaired) query.set("repaired", "yes");
    if (chosen.healthy && hasTwoStarts()) query.set("healthy", "yes");
    if (chosen.position !== null) query.set("at", chosen.position);
    if (chosen.replay || (opening && !query.size)) query.set("play", chosen.replay);
    history.replaceState(null, "", `?${query}#map`);
  }

  function follow() {
    const query = new URLSearchParams(location.search);
    const hasChoice = ["fault", "repaired", "healthy", "play", "at"].some((key) => query.has(key));
    const replay = hasChoice ? query.get("play") : opening;
    show({
      steps: query.getAll("fault"), repaired: query.has("repaired"), healthy: query.has("healthy"),
      replay: Object.hasOwn(replays, replay) ? replay : "",
      position: query.has("at") ? Math.max(parseInt(query.get("at"), 10) || 0, 0) : null,
    });
  }

  function add(fault) {
    choose({ steps: [...appliedSteps(), fault.step] });
    find("outcome").focus({ preventScroll: true });
  }

  function toggle(part) {
    const others = appliedSteps().filter((step) => !faultsOn(part).some((fault) => fault.step === step));
    if (others.length < applied().length || shown.faults?.some((fault) => fault.part === part)) choose({ steps: others });
    else if (offered(part)) choose({ steps: [...others, offered(part).step] });
  }

  for (const button of map.querySelectorAll("[data-part]")) {
    button.addEventListener("click", () => toggle(button.dataset.part));
  }
  for (const link of document.querySelectorAll("a[data-address]")) {
    link.search = link.dataset.address;
    link.addEventListener("click", (event) => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      // The browser would load the page again.
      event.preventDefault();
      history.pushState(null, "", link.href);
      follow();
      map.scrollIntoView();
      map.focus({ preventScroll: true });
    });
  }
  for (const [button, by] of [[back, -1], [next, 1]]) {
    button.addEventListener("click", () => {
      if (button.getAttribute("aria-disabled") === "true") return;
      const { top } = button.getBoundingClientRect();
      choose({ replay: chosen.replay, position: shown.position + by });
      // On a narrow screen, the buttons are below a drawing whose height changes with each step.
      scrollBy(0, button.getBoundingClientRect().top - top);
    });
  }
  find("thaw").addEventListener("click", () => add(thaw()));
  map.querySelector("fieldset").addEventListener("change", ({ target }) => {
    if (target === find("kill")) for (const radio of map.querySelectorAll("[name=action]")) radio.checked = false;
    else if (find("kill")) find("kill").value = "";
    show(chosen);
  });
  find("healthy").addEventListener("change", (event) => choose({ healthy: event.target.checked }));
  find("reset").addEventListener("click", () => choose({ steps: [], healthy: true }));
  find("repaired")?.addEventListener("change", (event) => choose({ replay: chosen.replay, repaired: event.target.checked }));
  find("replay")?.addEventListener("change", (event) => choose({ steps: [], repaired: false, replay: event.target.value }));
  addEventListener("popstate", follow);
  // Paper does not say what was chosen, so it has the cluster that the table of faults is about.
  let onScreen = null;
  addEventListener("beforeprint", () => { onScreen ??= chosen; map.classList.add("paper"); show(START); });
  addEventListener("afterprint", () => { map.classList.remove("paper"); show(onScreen ?? chosen); onScreen = null; });
  map.classList.add("live");
  follow();
  const resizes = new ResizeObserver(drawLines);
  for (const one of drawings) resizes.observe(one);
})();
