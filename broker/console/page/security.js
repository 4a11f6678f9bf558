// Users that log in by SCRAM, and ACLs.
import { getJson, post, sessionInfo } from "./api.js";
import { badge, check, el, field, named, number, options, panel, table } from "./dom.js";
import { changeButton, input, reload } from "./forms.js";
import { search } from "./topics.js";

const maxUsers = 200;
const words = (code) => code.toLowerCase().replaceAll("_", " ");
const select = (name, codes, text = words) => el("select", { name }, options(codes.map((code) => [code, text(code)])));

function passwordFields() {
  const attributes = { type: "password", required: true, autocomplete: "new-password" };
  return el("div", { class: "pair" }, field("Password", input("password", attributes)), field("Password again", input("again", attributes)));
}

/** A request may name a user only once, so each mechanism needs a separate request. */
async function setPassword(user, mechanisms, values) {
  if (values.get("password") !== values.get("again")) throw new Error("The two passwords differ.");
  for (const mechanism of mechanisms) await post("set-password", { user, mechanism, password: values.get("password") });
  reload();
}

const createUser = () => changeButton("Create a user…", {
  title: "Create a user",
  action: "Create",
  fields: () => [
    el("div", { class: "pair" }, field("Name", input("user", { required: true, autocomplete: "username" })), field("Mechanism", select("mechanism", ["SCRAM-SHA-256", "SCRAM-SHA-512"], String))),
    passwordFields()],
  send: async (values) => {
    const name = values.get("user").trim();
    // The request would replace the password of an existing user.
    if ((await getJson("users")).users.some(({ user }) => user === name)) throw new Error(`There is a user ${name} already.`);
    await setPassword(name, [values.get("mechanism")], values);
  },
});

const userActions = ({ user, mechanisms }, me) => el("div", { class: "actions" },
  changeButton("Password…", {
    title: `Change the password of ${user}`,
    action: "Change",
    // Keeps password managers from saving this as the password of the logged-in user.
    fields: () => [input("user", { value: user, autocomplete: "username", hidden: true }), passwordFields()],
    send: (values) => setPassword(user, mechanisms, values),
  }),
  changeButton("Delete…", {
    title: `Delete the user ${user}`,
    action: "Delete",
    danger: true,
    fields: () => el("p", {}, me.user === `User:${user}` && el("strong", {}, "This is your own user. "), "The user can no longer log in. ACLs that name the user stay."),
    send: async () => {
      for (const mechanism of mechanisms) await post("delete-password", { user, mechanism });
      reload();
    },
  }));

const cutOff = (total, shown) => total > shown && el("p", { class: "muted" }, `${number(total - shown)} more are not shown. Search to find them.`);
const heading = (title, button) => el("div", { class: "heading" }, el("h2", {}, title), button);
const actionColumn = (me) => (me.write ? [{ text: "Actions", number: true }] : []);

function usersPanel(all, find, me) {
  const found = all.filter(({ user }) => `user:${user}`.toLowerCase().includes(find.toLowerCase()));
  const rows = found.slice(0, maxUsers).map((user) => [named(user.user), user.mechanisms.join(", "), ...(me.write ? [userActions(user, me)] : [])]);
  return panel(null, heading("Users", me.write && createUser()),
    rows.length ? table("Users", [{ text: "User", name: true }, { text: "Mechanisms", wide: true }, ...actionColumn(me)], rows) : el("p", { class: "muted" }, "No user was found."),
    cutOff(found.length, rows.length));
}

/** The operations that apply to each resource type. */
const operations = {
  TOPIC: ["READ", "WRITE", "DESCRIBE", "CREATE", "DELETE", "ALTER", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "ALL"],
  GROUP: ["READ", "DESCRIBE", "DELETE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "ALL"],
  CLUSTER: ["DESCRIBE", "CREATE", "ALTER", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE", "CLUSTER_ACTION", "ALL"],
  TRANSACTIONAL_ID: ["WRITE", "DESCRIBE", "ALL"],
  SUBJECT: ["READ", "WRITE", "DESCRIBE", "DELETE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "ALL"],
  DELEGATION_TOKEN: ["DESCRIBE", "ALL"],
  USER: ["CREATE_TOKENS", "DESCRIBE_TOKENS", "ALL"],
};

function aclFields() {
  const type = select("resource_type", Object.keys(operations));
  const resource = input("resource", { required: true, placeholder: "* for all" });
  const choices = el("fieldset", { class: "choices" });
  const adapt = () => {
    if (resource.readOnly) resource.value = "";
    resource.readOnly = type.value === "CLUSTER";
    if (resource.readOnly) resource.value = "kafka-cluster";
    choices.replaceChildren(el("legend", {}, "Operations"), ...operations[type.value].map((code) => check(words(code), { name: "operation", value: code })));
  };
  type.addEventListener("change", adapt);
  adapt();
  return [
    el("div", { class: "pair" },
      field("Principal", input("principal", { required: true, placeholder: "User:ann" })), field("Permission", select("permission", ["ALLOW", "DENY"])),
      field("Resource type", type), field("Resource name", resource),
      field("Pattern", select("pattern_type", ["LITERAL", "PREFIXED"])), field("From host", input("host", { required: true, value: "*" }))),
    choices];
}

const createAcl = () => changeButton("Create an ACL…", {
  title: "Create an ACL",
  action: "Create",
  fields: aclFields,
  send: async (values) => {
    if (!values.has("operation")) throw new Error("Choose at least one operation.");
    const acl = Object.fromEntries([...values].map(([name, value]) => [name, value.trim()]));
    if (!acl.principal.includes(":")) acl.principal = `User:${acl.principal}`;
    for (const operation of values.getAll("operation")) await post("create-acl", { ...acl, operation });
    reload();
  },
});

const resourceOf = (acl) => [`${words(acl.resource_type)}${acl.pattern_type === "PREFIXED" ? " prefix" : ""} `, el("code", {}, named(acl.resource))];
const ruleOf = (acl) => [badge(acl.permission === "DENY" ? "bad" : "", words(acl.permission)), ` ${words(acl.operation)} on `, resourceOf(acl),
  acl.host !== "*" && [" from ", el("code", {}, named(acl.host))]];

const deleteAcl = (acl) => changeButton("Delete…", {
  title: `Delete an ACL of ${acl.principal}`,
  action: "Delete",
  danger: true,
  fields: () => el("p", {}, ruleOf(acl)),
  send: () => post("delete-acl", acl).then(reload),
});

function aclsPanel({ acls, total }, me) {
  const rows = acls.map((acl) => [named(acl.principal), ruleOf(acl), ...(me.write ? [el("div", { class: "actions" }, deleteAcl(acl))] : [])]);
  return panel(null, heading("ACLs", me.write && createAcl()),
    rows.length ? table("ACLs", [{ text: "Principal", name: true }, { text: "Rule", name: true }, ...actionColumn(me)], rows) : el("p", { class: "muted" }, "No ACL was found."),
    cutOff(total, rows.length));
}

export async function security({ query: { find = "" }, signal }) {
  const me = await sessionInfo();
  const title = el("h1", { tabindex: "-1" }, "Users and ACLs");
  if (!me.user) {
    return { title: "Security", content: [title, panel(null, el("p", {}, "This cluster has no authorizer, so ACLs do not apply and nobody logs in to the console. ",
      "To manage users and ACLs here, set ", el("code", {}, "authorizer.class.name"), "."))] };
  }
  const [{ users }, acls] = await Promise.all([getJson("users", {}, signal), getJson("acls", { find }, signal)]);
  return {
    title: "Security",
    content: [title, search("security", field("Part of a user or resource", el("input", { type: "search", name: "find", value: find }))),
      usersPanel(users, find, me), aclsPanel(acls, me)],
  };
}
