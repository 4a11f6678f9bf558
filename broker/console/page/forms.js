// Dialogs that change something in the cluster.
import { dialog, el } from "./dom.js";

/**
 * A button that opens a dialog with the `fields()`. `send(values, pressed)` gets their FormData and the text of the
 * button that was pressed, `action` or `other`. The dialog closes on success, and otherwise shows the error.
 */
export function changeButton(text, { title, fields, action, other, send, danger = false }) {
  const open = () => {
    const failure = el("p", { role: "alert", class: "failure" });
    const submit = async (event) => {
      event.preventDefault();
      const values = new FormData(event.currentTarget);
      failure.textContent = "";
      buttons.disabled = true;
      try {
        await send(values, event.submitter.textContent);
        box.close();
      } catch (error) {
        failure.textContent = error.message;
        buttons.disabled = false;
        event.submitter.focus();
      }
    };
    const buttons = el("fieldset", { class: "next" }, el("button", { class: danger ? "main danger" : "main" }, action), other && el("button", {}, other));
    // The focus of a deletion starts on the form, not on its button, so that Enter does not confirm it by accident.
    const box = dialog(title, el("form", { class: "form change", onsubmit: submit, tabindex: danger && "-1", autofocus: danger }, fields(), failure, buttons));
  };
  return el("button", { type: "button", "aria-label": title, onclick: open }, text);
}

/** Stands in for the buttons of a console that can't make changes. */
export const readOnlyHint = () => el("p", { class: "muted" },
  "This console is read-only. To make changes here, start the broker with ", el("code", {}, "--set console.write=true"),
  ". Without an authorizer, other machines also need ", el("code", {}, "console.messages=true"), ".");

/** The console deletes neither topics nor groups. */
export const deletionHint = (kind) => el("p", { class: "muted" }, `To delete a ${kind}: `, el("code", {}, `moldau ${kind} delete NAME`));

export const input = (name, attributes = {}) => el("input", { name, autocomplete: "off", spellcheck: "false", ...attributes });

/** Renders the current page again, to show a change. */
export const reload = () => dispatchEvent(new Event("hashchange"));
