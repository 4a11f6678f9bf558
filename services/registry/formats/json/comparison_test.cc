#include "services/registry/formats/json/testing.h"

namespace registry::json_schema {
namespace {

using testing::HasSubstr;

base::Result<Incompatibilities> try_compare(const SchemaPtr& writer, const SchemaPtr& reader,
                                            const CompareOptions& options = {},
                                            Budget budget = Budget()) {
    return reader->incompatibilities(*writer, options, budget);
}

/// "RULE PATH" for each incompatibility.
std::string broken_rules(const SchemaPtr& writer, const SchemaPtr& reader, bool lenient = false) {
    const auto found = try_compare(writer, reader, {.lenient = lenient});
    if (!found.ok()) return found.status().ToString();
    std::string text;
    for (const Incompatibility& one : *found)
        text += (text.empty() ? "" : ", ") + one.rule + " " + one.path;
    return text;
}

struct Change {
    std::string before;
    std::string after;
    std::string backward;
    std::string forward;
};

void expect_changes(const std::vector<Change>& changes, bool lenient = false) {
    for (const Change& change : changes) {
        SCOPED_TRACE(change.before + " -> " + change.after);
        const SchemaPtr before = parsed(change.before);
        const SchemaPtr after = parsed(change.after);
        EXPECT_EQ(broken_rules(before, after, lenient), change.backward);
        EXPECT_EQ(broken_rules(after, before, lenient), change.forward);
        EXPECT_EQ(broken_rules(after, parsed(change.after), lenient), "");
    }
}

std::string with_properties(const std::string& properties, const std::string& more = "") {
    return "{'type':'object','properties':{" + properties + "}" + more + "}";
}

constexpr char kClosed[] = ",'additionalProperties':false";
constexpr char kNote[] = "'note':{'type':'string'}";
constexpr char kNoteWithDefault[] = "'note':{'type':'string','default':''}";
constexpr char kNoteRequired[] = ",'required':['note']";

TEST(JsonCompatibility, TypesAndLimits) {
    expect_changes({
        {"{'type':'null','title':'a'}", "{'type':'null','title':'b','default':null}", "", ""},
        {"{'type':'string'}", "{'type':'boolean'}", "TYPE_CHANGED $", "TYPE_CHANGED $"},
        {"{'type':'integer'}", "{'type':'number'}", "", "TYPE_NARROWED $"},
        {"{'type':'integer'}", "{'type':'integer','format':'int64'}", "", ""},
        {"{'type':'string'}", "true", "", "TYPE_CHANGED $"},
        {"false", "{'type':'string'}", "", "TYPE_CHANGED $"},
        {"{'type':'string','connect.type':'bytes'}", "{'type':'number','connect.type':'bytes'}", "",
         ""},
        {"{'maxLength':8}", "{'maxLength':9}", "", "MAX_LENGTH_DECREASED $"},
        {"{'type':'string','minLength':1}", "{'type':'string'}", "", "MIN_LENGTH_ADDED $"},
        {"{'pattern':'a'}", "{'pattern':'b'}", "PATTERN_CHANGED $", "PATTERN_CHANGED $"},
        {"{'type':'string','pattern':'a'}", "{'type':'string'}", "", "PATTERN_ADDED $"},
        {"{'minimum':0,'maximum':5}", "{'minimum':0.5,'maximum':6}", "MINIMUM_INCREASED $",
         "MAXIMUM_DECREASED $"},
        {"{'exclusiveMinimum':0}", "{'exclusiveMaximum':0}", "EXCLUSIVE_MAXIMUM_ADDED $",
         "EXCLUSIVE_MINIMUM_ADDED $"},
        {"{'multipleOf':0.3}", "{'multipleOf':0.1}", "", "MULTIPLE_OF_EXPANDED $"},
        {"{'multipleOf':4}", "{'multipleOf':6}", "MULTIPLE_OF_CHANGED $", "MULTIPLE_OF_CHANGED $"},
        {"{'type':'number','multipleOf':4}", "{'type':'number'}", "", "MULTIPLE_OF_ADDED $"},
        {"{'enum':[1,2]}", "{'enum':[3,2,1.0]}", "", "ENUM_ARRAY_NARROWED $"},
        {"{'const':1}", "{'const':2}", "ENUM_ARRAY_CHANGED $", "ENUM_ARRAY_CHANGED $"},
        {"{'const':1}", "{'enum':[1,2]}", "", "ENUM_ARRAY_NARROWED $"},
        {"{'not':{'enum':[1,2]}}", "{'not':{'enum':[1]}}", "", "NOT_TYPE_EXTENDED $"},
    });
}

TEST(JsonCompatibility, OpenObjects) {
    const std::string empty = with_properties("");
    expect_changes({
        {empty, with_properties(kNote), "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL $.note", ""},
        {empty, with_properties("'note':{'title':'any'}"), "", ""},
        {empty, with_properties(kNote, kNoteRequired),
         "REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL $.note", ""},
        {empty, with_properties(kNoteWithDefault, kNoteRequired),
         "REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL $.note", ""},
        {with_properties(kNote), with_properties(kNote, kNoteRequired),
         "REQUIRED_ATTRIBUTE_ADDED $.note", ""},
        {with_properties(kNote), with_properties(kNoteWithDefault, kNoteRequired), "", ""},
        {empty, with_properties("", kClosed), "ADDITIONAL_PROPERTIES_REMOVED $", ""},
        {empty, with_properties("", ",'additionalProperties':{'type':'null'}"),
         "ADDITIONAL_PROPERTIES_NARROWED $", ""},
        {"{'minProperties':1}", "{'maxProperties':1}", "MAX_PROPERTIES_ADDED $",
         "MIN_PROPERTIES_ADDED $"},
    });
}

TEST(JsonCompatibility, ClosedAndPartlyOpenObjects) {
    const std::string closed = with_properties("", kClosed);
    const std::string removed = "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL $.note";
    const std::string numbers = ",'additionalProperties':{'type':'number'}";
    const std::string prefixed = ",'patternProperties':{'^n_':{'type':'integer'}}" + numbers;
    const std::string unknown = ",'patternProperties':{'^(?!x)':{'type':'null'}}" + numbers;
    expect_changes({
        {closed, with_properties(kNote, kClosed), "", removed},
        {closed, with_properties("'note':false", kClosed), "", ""},
        {closed, with_properties(kNote, std::string(kClosed) + kNoteRequired),
         "REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL $.note", removed},
        {closed, with_properties(kNoteWithDefault, std::string(kClosed) + kNoteRequired), "",
         removed},
        {with_properties("", numbers), with_properties("'a':{'type':'integer'}", numbers),
         "TYPE_NARROWED $.a", ""},
        {with_properties("", prefixed), with_properties("'n_a':{'type':'number'}", prefixed), "",
         ""},
        {with_properties("'n_a':{'type':'number'}", kClosed), with_properties("", prefixed),
         "TYPE_NARROWED $.n_a",
         "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL $[/^n_/], ADDITIONAL_PROPERTIES_REMOVED $"},
        {with_properties("", unknown), with_properties("'a':{'type':'number'}", unknown),
         "TYPE_CHANGED $.a", ""},
        {with_properties("", numbers),
         with_properties("", ",'additionalProperties':{'type':'integer'}"), "TYPE_NARROWED $.*",
         ""},
    });
}

TEST(JsonCompatibility, LenientAllowsOptionalPropertiesToComeAndGo) {
    const std::string empty = with_properties("");
    expect_changes(
        {
            {empty, with_properties(kNote), "", ""},
            {empty, with_properties(kNoteWithDefault, kNoteRequired), "", ""},
            {empty, with_properties(kNote, kClosed), "", ""},
            {with_properties("", kClosed), with_properties(kNote, kClosed), "", ""},
            {empty, with_properties(kNote, kNoteRequired),
             "REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL $.note", ""},
            {with_properties(kNote), with_properties("'note':{'type':'null'}"),
             "TYPE_CHANGED $.note", "TYPE_CHANGED $.note"},
        },
        /*lenient=*/true);
}

TEST(JsonCompatibility, Dependencies) {
    expect_changes({
        {"{'dependencies':{'a':['b']}}", "{'dependencies':{'a':['b','c']}}",
         "DEPENDENCY_ARRAY_EXTENDED $.a", ""},
        {"{'dependencies':{'a':['b']}}", in_2020("'dependentRequired':{'a':['c']}"),
         "DEPENDENCY_ARRAY_CHANGED $.a", "DEPENDENCY_ARRAY_CHANGED $.a"},
        {"{'dependencies':{'a':['b']}}", "{'dependencies':{'a':{'minProperties':2}}}",
         "DEPENDENCY_SCHEMA_ADDED $.a", "DEPENDENCY_ARRAY_ADDED $.a"},
        {"{'dependencies':{'a':{'minProperties':3}}}", "{'dependencies':{'a':{'minProperties':2}}}",
         "", "MIN_PROPERTIES_INCREASED $"},
    });
}

TEST(JsonCompatibility, Arrays) {
    expect_changes({
        {"{'items':{'type':'integer'}}", "{'items':{'type':'number'}}", "", "TYPE_NARROWED $[*]"},
        {"{'type':'array','items':{'type':'null'}}", "{'type':'array'}", "", "SCHEMA_ADDED $[*]"},
        {"{'items':[{}]}", "{'items':[{},{'const':1}]}", "ITEM_ADDED_TO_OPEN_CONTENT_MODEL $[1]",
         ""},
        {"{'items':[{}],'additionalItems':false}", in_2020("'prefixItems':[{},{}],'items':false"),
         "", "ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL $[1]"},
        {"{'items':[],'additionalItems':{'maximum':1}}",
         "{'items':[{'maximum':2}],'additionalItems':{'maximum':1}}", "", "MAXIMUM_DECREASED $[0]"},
        {"{'items':[{}]}", "{'items':[{}],'additionalItems':false}", "ADDITIONAL_ITEMS_REMOVED $",
         ""},
        {"{'uniqueItems':true}", "{'minItems':1,'maxItems':2}",
         "MIN_ITEMS_ADDED $, MAX_ITEMS_ADDED $", "UNIQUE_ITEMS_ADDED $"},
    });
}

TEST(JsonCompatibility, Combinators) {
    const std::string both = "[{'type':'null'},{'type':'boolean'}]}";
    expect_changes({
        {"{'type':'null'}", "{'type':['string','null']}", "", "TYPE_CHANGED $"},
        {"{'type':'null'}", "{'allOf':[{'type':'null'}]}", "", ""},
        {"{'type':['null','boolean']}", "{'anyOf':" + both, "", ""},
        {"{'oneOf':" + both, "{'anyOf':" + both, "", "COMBINED_TYPE_CHANGED $"},
        {"{'oneOf':[{'type':'boolean'}]}", "{'oneOf':" + both, "", "SUM_TYPE_NARROWED $"},
        {"{'anyOf':[{'const':1},{'const':1}]}", "{'anyOf':[{'const':1}]}", "", ""},
        {"{'oneOf':[{'required':['a']},{'required':['b']}]}", "{'oneOf':[{'required':['a']}]}",
         "SUM_TYPE_NARROWED $", ""},
        {"{'allOf':[{'minimum':1},{'enum':[2]}]}", "{'allOf':[{'enum':[2]}]}", "",
         "PRODUCT_TYPE_EXTENDED $"},
        {"{'type':'string','enum':['a']}", "{'type':'string'}", "", "TYPE_CHANGED $"},
        {"{'type':'string','enum':['a']}", "{'type':'string','enum':['a','b']}", "",
         "ENUM_ARRAY_NARROWED $"},
        {"{'type':'string','enum':['a']}", "{'anyOf':[{'const':1},{'type':'string','enum':['a']}]}",
         "", "COMBINED_TYPE_CHANGED $"},
        // The first branch fits both, and must leave the wider one to the second.
        {"{'anyOf':[{'maximum':1},{'maximum':9}]}", "{'anyOf':[{'maximum':9},{'maximum':1}]}", "",
         ""},
        {"{'anyOf':[{'const':1},{'const':2}]}", "{'anyOf':[{'const':3},{'const':4}]}",
         "COMBINED_TYPE_SUBSCHEMAS_CHANGED $, COMBINED_TYPE_SUBSCHEMAS_CHANGED $",
         "COMBINED_TYPE_SUBSCHEMAS_CHANGED $, COMBINED_TYPE_SUBSCHEMAS_CHANGED $"},
        {"{'type':['null','object']}", "{'type':['null','object'],'properties':{'a':{'const':1}}}",
         "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL $.a", ""},
    });
}

TEST(JsonCompatibility, AnImpliedTypeIsNoType) {
    const std::string typeless = "{'properties':{}}";
    expect_changes({{typeless, with_properties(""), "TYPE_NARROWED $", ""}});
    expect_changes({{typeless, with_properties(""), "", ""}}, /*lenient=*/true);
}

TEST(JsonCompatibility, RequiredNamesNeedNoSchema) {
    const auto address = [](const std::string& required) {
        return "{'allOf':[" + with_properties(kNote) + ",{'required':[" + required + "]}]}";
    };
    expect_changes({
        {address(""), address("'note'"), "REQUIRED_ATTRIBUTE_ADDED $.note", ""},
        {with_properties(""), with_properties("", kNoteRequired), "REQUIRED_ATTRIBUTE_ADDED $.note",
         ""},
        {with_properties(""), with_properties("'note':{}", kNoteRequired),
         "REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL $.note", ""},
    });
}

TEST(JsonCompatibility, PatternsAndNamesOfProperties) {
    const auto with = [](const std::string& patterns, const std::string& more = "") {
        return with_properties("", ",'patternProperties':{" + patterns + "}" + more);
    };
    const std::string x = "'^x':{'type':'integer'}";
    const std::string added = "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL ";
    const std::string removed = "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL ";
    expect_changes({
        {with(x), with("'^x':{'type':'number'}"), "", "TYPE_NARROWED $[/^x/]"},
        {with(""), with(x), added + "$[/^x/]", ""},
        {with(x), with_properties(kNote, ",'patternProperties':{" + x + "}"), added + "$.note", ""},
        {with(x, kClosed), with(x + ",'^y':{'type':'null'}", kClosed), "", removed + "$[/^y/]"},
        {with(x, kClosed), with(x + ",'^y?':{'type':'null'}", kClosed), "TYPE_CHANGED $[/^y?/]",
         removed + "$[/^y?/]"},
        {with_properties(kNote, kClosed),
         with_properties(kNote, std::string(kClosed) + ",'patternProperties':{'e$':false}"),
         "TYPE_CHANGED $.note", ""},
        {"{'propertyNames':{'maxLength':1}}", "{'propertyNames':{'maxLength':2}}", "",
         "MAX_LENGTH_DECREASED $(propertyNames)"},
        {"{'properties':{}}", "{'propertyNames':{'type':'string'}}", "", ""},
    });
}

TEST(JsonCompatibility, TuplesAndLists) {
    expect_changes({
        {"{'items':{'const':1}}", "{'items':[{'const':1}]}", "", "ADDITIONAL_ITEMS_NARROWED $"},
        // Without a tuple, `additionalItems` closes nothing.
        {"{'additionalItems':false}", "{'items':[{}],'additionalItems':false}",
         "ADDITIONAL_ITEMS_REMOVED $", ""},
    });
}

TEST(JsonCompatibility, Contains) {
    const auto with = [](const std::string& values, const std::string& more = "") {
        return in_2020("'contains':{'enum':[" + values + "]}" + more);
    };
    expect_changes({
        {"{'minItems':0}", "{'contains':{}}", "CONTAINS_ADDED $", "MIN_ITEMS_ADDED $"},
        {with("1"), with("1,2"), "", "ENUM_ARRAY_NARROWED $(contains)"},
        {with("1"), with("1", ",'minContains':3"), "MIN_CONTAINS_INCREASED $", ""},
        {with("1"), with("2", ",'minContains':0"), "",
         "MIN_CONTAINS_INCREASED $, ENUM_ARRAY_CHANGED $(contains)"},
        {with("1"), with("1", ",'maxContains':1"), "MAX_CONTAINS_ADDED $", ""},
        {with("1", ",'maxContains':1"), with("1,2", ",'maxContains':1"), "CONTAINS_CHANGED $",
         "CONTAINS_CHANGED $"},
    });
}

TEST(JsonCompatibility, Conditions) {
    expect_changes({
        {"{'if':{'required':['a']},'then':{'required':['b']}}",
         "{'if':{'required':['a']},'then':{'required':['b','c']}}",
         "REQUIRED_ATTRIBUTE_ADDED $(then).c", ""},
        {"{'if':{'const':1},'then':false}", "{'if':{'enum':[1,2]},'then':false}",
         "CONDITION_CHANGED $", ""},
        {"{'if':{'const':1},'else':false}", "{'if':{'enum':[1,2]},'else':false}", "",
         "CONDITION_CHANGED $"},
        {"{'if':{'const':1}}", "{'if':{'const':1},'else':{'const':2}}", "TYPE_CHANGED $(else)", ""},
    });
}

TEST(JsonCompatibility, NothingIsToleratedUnderNot) {
    const auto negated = [](const std::string& schema) { return "{'not':" + schema + "}"; };
    expect_changes(
        {
            {negated(with_properties(kNoteWithDefault, kNoteRequired)),
             negated(with_properties(kNoteWithDefault)), "NOT_TYPE_EXTENDED $", ""},
            {negated(with_properties(kNote)), negated(with_properties("")), "NOT_TYPE_EXTENDED $",
             ""},
            {negated("{'oneOf':[{},{'const':1}]}"), negated("{'oneOf':[{}]}"),
             "NOT_TYPE_EXTENDED $", "NOT_TYPE_EXTENDED $"},
        },
        /*lenient=*/true);
}

TEST(JsonCompatibility, UnevaluatedAloneIsAdditional) {
    const auto object = [](const std::string& properties, const std::string& rest) {
        return in_2020("'properties':{" + properties + "},'unevaluatedProperties':" + rest);
    };
    const auto array = [](const std::string& items, const std::string& rest) {
        return in_2020("'prefixItems':[" + items + "],'unevaluatedItems':" + rest);
    };
    expect_changes({
        {object("", "true"), object("", "false"), "ADDITIONAL_PROPERTIES_REMOVED $", ""},
        {object("", "false"), object(kNote, "false"), "",
         "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL $.note"},
        {object("", "{'type':'null'}"), object(kNote, "{'type':'null'}"), "TYPE_CHANGED $.note",
         "TYPE_CHANGED $.note"},
        {array("{}", "true"), array("{}", "false"), "ADDITIONAL_ITEMS_REMOVED $", ""},
        {array("{}", "{'type':'integer'}"), array("{},{'type':'number'}", "{'type':'integer'}"), "",
         "TYPE_NARROWED $[1]"},
    });
}

TEST(JsonCompatibility, UnevaluatedBesideOtherSchemas) {
    const auto derived = [](const std::string& own, const std::string& inherited) {
        return in_2020("'$ref':'#/x','properties':{" + own +
                       "},'unevaluatedProperties':false,'x':{'properties':{" + inherited + "}}");
    };
    const auto variants = [](const std::string& first) {
        return in_2020("'oneOf':[{'required':['a'],'properties':{'a':{}" + first +
                       "}},{'required':['b'],'properties':{'b':{},'c':{}}}],"
                       "'unevaluatedProperties':false");
    };
    const auto tuple = [](const std::string& items) {
        return in_2020("'allOf':[{'prefixItems':[" + items + "]}],'unevaluatedItems':false");
    };
    const std::string both = "'allOf':[{'properties':{'a':{}}},{'required':['a']}]";
    const std::string lost = "UNEVALUATED_PROPERTIES_EXTENDED ";
    expect_changes({
        {derived("", "'a':{}"), derived(kNote, "'a':{}"), "", lost + "$.note"},
        {derived("", ""), derived("", "'a':{}"), "", lost + "$.a"},
        {derived("", "'a':{}"), derived("'a':{}", ""), "", ""},
        {variants(""), variants(",'c':{}"), "", lost + "$.c"},
        {tuple("{}"), tuple("{},{}"), "", "UNEVALUATED_ITEMS_EXTENDED $[1]"},
        {in_2020(both), in_2020(both + ",'unevaluatedProperties':false"),
         "COMBINED_TYPE_SUBSCHEMAS_CHANGED $, COMBINED_TYPE_SUBSCHEMAS_CHANGED $", ""},
    });
    expect_changes({{derived("", ""), derived(kNote, ""), "", ""}}, /*lenient=*/true);
}

TEST(JsonCompatibility, ReferencesAreFollowedAndCyclesEnd) {
    const auto tree = [](const std::string& type) {
        return with_properties("'children':{'items':{'$ref':'#'}},'size':{'$ref':'#/x'}",
                               ",'x':{'$ref':'#/y'},'y':{'type':'" + type + "'}");
    };
    expect_changes({{tree("integer"), tree("number"), "", "TYPE_NARROWED $.size"}});
    const auto order = [](const std::string& customer) {
        return parsed(with_properties("'customer':{'$ref':'c.json'}"), {{"c.json", customer}});
    };
    EXPECT_EQ(broken_rules(order(with_properties(kNote)), order(with_properties("", kClosed))),
              "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL $.customer.note, "
              "ADDITIONAL_PROPERTIES_REMOVED $.customer");
    const auto remote = [](const std::string& name) {
        return parsed("{'$ref':'" + name + "'}", {}, Strictness::Stored);
    };
    EXPECT_EQ(broken_rules(remote("a"), remote("a")), "");
    EXPECT_EQ(broken_rules(remote("a"), remote("b")), "TYPE_CHANGED $");
}

TEST(JsonCompatibility, AVerdictDoesNotOutliveTheAssumptionBehindIt) {
    // While `a` is tried as a branch, `b` fits on the assumption that `a` does. It does not.
    const auto schema = [](const std::string& first, const std::string& type) {
        return parsed(with_properties(
            "'first':" + first + ",'second':{'$ref':'#/b'}",
            ",'a':" + with_properties("'b':{'$ref':'#/b'},'z':{'type':'" + type + "'}") +
                ",'b':" + with_properties("'a':{'$ref':'#/a'}")));
    };
    EXPECT_EQ(broken_rules(schema("{'$ref':'#/a'}", "number"),
                           schema("{'anyOf':[{'$ref':'#/a'},{'type':'object'}]}", "integer")),
              "TYPE_NARROWED $.second.a.z");
}

TEST(JsonCompatibility, MessagesNameThePropertyAndTheWayOut) {
    const SchemaPtr without = parsed(with_properties(""));
    const SchemaPtr with = parsed(with_properties(kNote));
    const auto message = [&](bool reader_is_new) {
        return describe(try_compare(without, with, {.reader_is_new = reader_is_new})->at(0));
    };
    EXPECT_EQ(message(true),
              "$.note: only the new schema has this property, and the old schema allows additional "
              "properties, so its records may hold any value under this name; set the subject's "
              "compatibilityPolicy to LENIENT, or start subjects with \"additionalProperties\": "
              "false (OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL)");
    EXPECT_THAT(message(false), HasSubstr("only the old schema has this property"));
    EXPECT_THAT(message(false), HasSubstr("; keep the property"));
    EXPECT_EQ(
        try_compare(parsed("{'type':['null','string']}"), parsed("{'type':'string'}"))->at(0).cause,
        "the new schema expects string, but the old schema has null or string");
    EXPECT_EQ(try_compare(parsed("{'enum':['{0}']}"), parsed("{'enum':[]}"))->at(0).cause,
              "the old schema allows the value \"{0}\", and the new schema does not");
}

TEST(JsonCompatibility, OnlyTheFirstIncompatibilitiesAreReported) {
    const auto found = try_compare(parsed(with_properties("")),
                                   parsed(with_properties(repeated(50, "'p{0}':{{'const':1}}"))));
    EXPECT_EQ(found->size(), kMaxIncompatibilities);
}

TEST(JsonCompatibility, SharedDefinitionsAndLongListsTakeLinearWork) {
    const std::string doubling = "{{'anyOf':[{{'$ref':'#/x/{1}'}},{{'$ref':'#/x/{1}'}}]}}";
    const auto diamond = [&](const std::string& last) {
        return parsed("{'$ref':'#/x/0','x':[" + repeated(100, doubling) + "," + last + "]}");
    };
    const SchemaPtr one = diamond("{'const':1}");
    EXPECT_TRUE(try_compare(one, diamond("{'const':1}"), {}, Budget(5000)).value().empty());
    EXPECT_FALSE(try_compare(one, diamond("{'const':2}"), {}, Budget(5000)).value().empty());
    const std::string branches = repeated(1000, "{{'const':{0}}}") + "]}";
    EXPECT_TRUE(try_compare(parsed("{'oneOf':[" + branches),
                            parsed("{'oneOf':[{'const':'new'}," + branches), {}, Budget(10'000))
                    .value()
                    .empty());
}

TEST(JsonCompatibility, WorkAndDepthAreBounded) {
    const auto found = try_compare(parsed("{'oneOf':[" + repeated(200, "{{'const':{0}}}") + "]}"),
                                   parsed("{'oneOf':[" + repeated(200, "{{'const':-{1}}}") + "]}"),
                                   {}, Budget(10'000));
    EXPECT_THAT(base::message(found.status()), HasSubstr("more than 10000 steps"));
    const std::string chain =
        "{'$ref':'#/x/0','x':[" + repeated(500, "{{'items':{{'$ref':'#/x/{1}'}}}}") + ",{}]}";
    EXPECT_THAT(broken_rules(parsed(chain), parsed(chain)), HasSubstr("nests more than 400"));
}

}  // namespace
}  // namespace registry::json_schema
