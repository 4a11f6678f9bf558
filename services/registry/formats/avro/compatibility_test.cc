#include <set>

#include "services/registry/formats/avro/test_schemas.h"

namespace registry::avro::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

base::Result<Incompatibilities> compare(const std::string& reader, const std::string& writer,
                                        Budget budget = Budget()) {
    return schema(reader)->incompatibilities(*schema(writer), {}, budget);
}

std::vector<std::string> rules(const std::string& reader, const std::string& writer) {
    const Incompatibilities found = compare(reader, writer).value();
    std::vector<std::string> lines;
    for (const Incompatibility& one : found) lines.push_back(one.path + " " + one.rule);
    return lines;
}

/// Returns the message of the only incompatibility between an old and a new schema.
std::string message(const std::string& older, const std::string& newer, bool backward) {
    Budget budget;
    const auto found =
        schema(backward ? newer : older)
            ->incompatibilities(*schema(backward ? older : newer), {backward}, budget)
            .value();
    return found.size() == 1 ? describe(found[0]) : std::to_string(found.size()) + " found";
}

std::string enum_of(const std::string& symbols, const std::string& attributes = "") {
    return "{'type':'enum','name':'E','symbols':[" + symbols + "]" + attributes + "}";
}

TEST(AvroCompatibility, PromotesOnlyWhatTheSpecificationLists) {
    const std::set<std::string> promotions = {"int long",     "int float",   "int double",
                                              "long float",   "long double", "float double",
                                              "string bytes", "bytes string"};
    const std::string kinds[] = {"null",  "boolean", "int",   "long",
                                 "float", "double",  "bytes", "string"};
    for (const std::string& from : kinds)
        for (const std::string& to : kinds)
            EXPECT_EQ(rules("'" + to + "'", "'" + from + "'").empty(),
                      from == to || promotions.contains((from + " ").append(to)))
                << from << " to " << to;
    EXPECT_THAT(rules("{'type':'long','logicalType':'timestamp-micros'}", "'int'"), IsEmpty());
}

TEST(AvroCompatibility, ALogicalTypeMustKeepItsMeaningAndItsValues) {
    const std::string millis = logical("long", "timestamp-millis");
    const std::string micros = logical("long", "timestamp-micros");
    // Each is a reader and a writer.
    const std::pair<std::string, std::string> compatible[] = {
        {decimal(9, 2), decimal(6, 2)},
        {"'bytes'", decimal(6, 2)},
        {millis, "'long'"},
        {"'long'", millis},
        {logical("string", "email"), "'string'"},
        {logical("string", "email"), logical("string", "email")},
    };
    const std::pair<std::string, std::string> incompatible[] = {
        {decimal(9, 4), decimal(9, 2)},
        {decimal(6, 2), decimal(9, 2)},
        {fixed_decimal(8, 9, 4), fixed_decimal(8, 9, 2)},
        {decimal(6, 2), "'bytes'"},
        {"'string'", decimal(6, 2)},
        {"['null','string']", logical("bytes", "big-decimal")},
        {logical("string", "uuid"), "'string'"},
        {micros, millis},
        {logical("long", "local-timestamp-millis"), millis},
        {millis, logical("int", "date")},
        {logical("long", "time-micros"), logical("int", "time-millis")},
        {logical("long", "timestamp-seconds"), millis},
        {decimal(2, 4), decimal(2, 3)},
        {"['string'," + decimal(9, 4) + "]", decimal(9, 2)},
        {"[" + micros + ",'double']", logical("int", "date")},
    };
    for (const auto& [reader, writer] : compatible)
        EXPECT_THAT(rules(reader, writer), IsEmpty()) << reader << writer;
    for (const auto& [reader, writer] : incompatible)
        EXPECT_THAT(rules(with_field(reader), with_field(writer)),
                    ElementsAre("R.f LOGICAL_TYPE_CHANGED"))
            << reader << writer;
    EXPECT_EQ(message(with_field(decimal(9, 2)), with_field(decimal(9, 4)), false),
              "R.f: the type changes from decimal(9,2) to decimal(9,4), so the old schema would "
              "misread or reject values of the new schema; keep decimal(9,2), and add a field for "
              "the new type (LOGICAL_TYPE_CHANGED)");
}

TEST(AvroCompatibility, FieldsMatchByNameOrAliasOrNeedADefault) {
    const std::string older = record("{'name':'a','type':'int'},{'name':'b','type':'int'}");
    EXPECT_THAT(rules(record("{'name':'b','type':'long'}"), older), IsEmpty());
    EXPECT_THAT(rules(with_field("'int'", ",'default':0"), older), IsEmpty());
    EXPECT_THAT(rules(with_field("'int'", ",'aliases':['a']"), older), IsEmpty());
    EXPECT_THAT(rules(with_field("'null'", ",'aliases':['a']"), older),
                ElementsAre("R.f TYPE_MISMATCH"));
    EXPECT_THAT(rules(with_field("'int'", ",'aliases':['a','b']"), older),
                ElementsAre("R.f AMBIGUOUS_FIELD_ALIAS"));
    EXPECT_THAT(rules(with_field("['null','int']"), older),
                ElementsAre("R.f READER_FIELD_MISSING_DEFAULT_VALUE"));
}

TEST(AvroCompatibility, NamesMatchUnqualifiedOrByFullAlias) {
    const auto fixed = [](const std::string& name, const std::string& alias) {
        return "{'type':'fixed','size':1,'name':'" + name + "','aliases':['" + alias + "']}";
    };
    EXPECT_THAT(rules(fixed("b.F", "X"), fixed("a.F", "X")), IsEmpty());
    EXPECT_THAT(rules(fixed("b.G", "a.F"), fixed("a.F", "X")), IsEmpty());
    EXPECT_THAT(rules(fixed("b.G", ".F"), fixed("F", "X")), IsEmpty());
    EXPECT_THAT(rules(fixed("b.G", "F"), fixed("a.F", "b.G")), ElementsAre("G NAME_MISMATCH"));
}

TEST(AvroCompatibility, AnEnumNeedsAllSymbolsOrADefault) {
    EXPECT_THAT(rules(enum_of("'B','C','A'"), enum_of("'A','B'")), IsEmpty());
    EXPECT_THAT(rules(enum_of("'A'", ",'default':'A'"), enum_of("'A','B'")), IsEmpty());
    EXPECT_THAT(rules(enum_of("'A'"), enum_of("'A','B'", ",'default':'A'")),
                ElementsAre("E MISSING_ENUM_SYMBOLS"));
}

TEST(AvroCompatibility, EachBranchOfTheWriterMustBeReadable) {
    EXPECT_THAT(rules("['null','double']", "'int'"), IsEmpty());
    EXPECT_THAT(rules("'double'", "['int','float']"), IsEmpty());
    EXPECT_THAT(rules("'int'", "['null','int']"), ElementsAre("int TYPE_MISMATCH"));
    EXPECT_THAT(rules("['null','int']", "['int','string']"),
                ElementsAre("union MISSING_UNION_BRANCH"));
    const std::string failing = record("{'name':'a','type':'int'}", "a.R");
    EXPECT_THAT(rules("[" + failing + "," + record("", "b.R") + "]", record("", "a.R")), IsEmpty());
}

TEST(AvroCompatibility, ReportsTheFieldInsideUnionsAndContainersOnce) {
    const auto order = [](const std::string& price) {
        const std::string line = record("{'name':'price','type':'" + price + "'}", "Line");
        return record(
            "{'name':'lines','type':['null',{'type':'array','items':" + line +
                "}]},{'name':'gift','type':'Line'},{'name':'next','type':['null','Order']}",
            "shop.Order");
    };
    EXPECT_THAT(rules(order("long"), order("int")), IsEmpty());
    EXPECT_THAT(rules(order("int"), order("long")),
                ElementsAre("Order.lines[].price TYPE_MISMATCH"));
}

TEST(AvroCompatibility, ForgetsWhatRestedOnAnAssumptionThatFailed) {
    // Inner is first compared while a.A is assumed to be readable. That fails, and b.A is taken.
    const auto a = [](const std::string& more) {
        const std::string inner = record("{'name':'back','type':'a.A'}", "Inner");
        return record("{'name':'inner','type':['null'," + inner + "]}" + more, "a.A");
    };
    const std::string second = "},{'name':'second','type':'a.Inner'}";
    const std::string reader = record("{'name':'first','type':[" + a(",{'name':'x','type':'int'}") +
                                      "," + record("", "b.A") + "]" + second);
    EXPECT_THAT(rules(reader, record("{'name':'first','type':" + a("") + second)),
                ElementsAre("R.second.back.x READER_FIELD_MISSING_DEFAULT_VALUE"));
}

TEST(AvroCompatibility, MessagesFitTheDirection) {
    using testing::HasSubstr;
    EXPECT_EQ(message(record(""), with_field("'int'"), true),
              json("R.f: the new schema adds this field without a default; give it a 'default', or "
                   "if it was renamed, put its old name in 'aliases' "
                   "(READER_FIELD_MISSING_DEFAULT_VALUE)"));
    EXPECT_THAT(message(with_field("'int'"), record(""), false),
                HasSubstr("R.f: the new schema removes this field"));
    EXPECT_THAT(message("'long'", "'int'", true),
                HasSubstr("from long to int, and long can't be read as int; keep long"));
    EXPECT_THAT(message("'int'", "'long'", false),
                HasSubstr("from int to long, and long can't be read as int; keep int"));
    EXPECT_THAT(message("'int'", "['null','int']", false),
                HasSubstr("from int to [null, int], and the old schema can't read null; keep int"));
    EXPECT_THAT(message("['null','int']", "['int']", true), HasSubstr("add null to the union"));
    EXPECT_THAT(message(enum_of("'A','B'"), enum_of("'A'"), true),
                HasSubstr("removes B from enum E"));
    EXPECT_THAT(message(enum_of("'A'"), enum_of("'A','B'"), false), HasSubstr("adds B to enum E"));
    EXPECT_THAT(message(record("", "Old"), record("", "a.New"), true),
                HasSubstr(json("from Old to a.New; keep the name, or add 'aliases': ['.Old']")));
    EXPECT_THAT(message("{'type':'fixed','name':'F','size':4}",
                        "{'type':'fixed','name':'F','size':8}", false),
                HasSubstr("changes from 4 to 8"));
}

TEST(AvroCompatibility, ReportsOnlyTheFirstIncompatibilities) {
    std::string fields = "{'name':'f','type':'int'}";
    for (int i = 0; i < 50; ++i) fields += ",{'name':'f" + std::to_string(i) + "','type':'int'}";
    EXPECT_EQ(rules(record(fields), record("")).size(), kMaxIncompatibilities);
}

TEST(AvroCompatibility, StepsAreLinearInSharedTypesAndBranches) {
    const std::string text = "[" + doubling_records(300, "") + "]";
    EXPECT_THAT(compare(text, text, Budget(3000)).value(), IsEmpty());
    EXPECT_THAT(compare(text, text, Budget(300)).status(), exceeds("more than 300 steps"));
}

TEST(AvroCompatibility, BoundsTheDepth) {
    const std::string types = "{'name':'types','default':{},'type':[" + doubling_records(500, "");
    const std::string chain = "]},{'name':'f','type':'T500'}";
    // The first field is renamed, so the comparison starts at the far end of the chain.
    std::string renamed = types;
    renamed.replace(renamed.find("types"), 5, "other");
    EXPECT_THAT(compare(record(types + chain), record(renamed + chain)).status(),
                exceeds("deeper than 400 levels"));
}

}  // namespace
}  // namespace registry::avro::test
