#include "services/registry/formats/avro/test_schemas.h"

namespace registry::avro::test {
namespace {

TEST(AvroText, DropsWhitespaceCommentsAndRedundantNamespaces) {
    const auto parsed = schema(R"({
        'fields': [  // A comment.
            {'type': {'type': 'string'}, 'name': 'id', 'order': 'ascending'},
            {'name': 'state', 'type': {'type': 'enum', 'name': 'S', 'namespace': 'shop', 'symbols': ['A']}},
            {'name': 'next', 'type': ['null', 'shop.Order']},
            {'name': 'hash', 'type': {'type': 'fixed', 'name': 'H', 'namespace': '', 'size': 4}}],
        'name': 'shop.Order', 'namespace': 'ignored', 'type': 'record'})");
    EXPECT_EQ(parsed->canonical_text(),
              json("{'type':'record','name':'Order','namespace':'shop','fields':["
                   "{'name':'id','type':'string'},"
                   "{'name':'state','type':{'type':'enum','name':'S','symbols':['A']}},"
                   "{'name':'next','type':['null','Order']},"
                   "{'name':'hash','type':{'type':'fixed','name':'H','namespace':'','size':4}}]}"));
}

TEST(AvroText, OnlyNormalizationSortsPropertiesAndAliases) {
    const auto parsed = schema(
        "{'aliases':['Z','a.A'],'z':{'b':1,'a':2},'a':1,'doc':'','type':'record','name':'a.R',"
        "'fields':[{'y':1,'x':2,'aliases':['h','g'],'default':1,'name':'f','type':'double'}]}");
    EXPECT_EQ(parsed->canonical_text(),
              json("{'type':'record','name':'R','namespace':'a','doc':'','fields':[{'name':'f',"
                   "'type':'double','default':1,'aliases':['h','g'],'y':1,'x':2}],"
                   "'z':{'b':1,'a':2},'a':1,'aliases':['Z','A']}"));
    EXPECT_EQ(parsed->normalized_text(),
              json("{'type':'record','name':'R','namespace':'a','fields':[{'name':'f',"
                   "'type':'double','default':1.0,'aliases':['g','h'],'x':2,'y':1}],"
                   "'a':1,'z':{'a':2,'b':1},'aliases':['A','Z']}"));
}

TEST(AvroText, NormalizationPutsAKnownLogicalTypeFirst) {
    EXPECT_EQ(schema("{'type':'bytes','scale':2,'a':1,'precision':9,'logicalType':'decimal'}")
                  ->normalized_text(),
              json("{'type':'bytes','logicalType':'decimal','precision':9,'scale':2,'a':1}"));
    EXPECT_EQ(schema("{'type':'long','logicalType':'date','a':1}")->normalized_text(),
              json("{'type':'long','a':1,'logicalType':'date'}"));
}

TEST(AvroText, KeepsTheMeaningOfUnusualNamesAndDefaults) {
    for (const std::string& text :
         {std::string("{'type':'fixed','name':'F','namespace':'a','size':1,'aliases':['.G']}"),
          std::string("{'type':'error','name':'int','namespace':'a','fields':["
                      "{'name':'f','type':['int','a.int']}]}"),
          with_field("'float'", ",'default':'NaN'")})
        EXPECT_EQ(schema(text)->canonical_text(), json(text));
}

TEST(AvroText, WritesReferencesByNameUnlessResolved) {
    const std::string money = "{'type':'record','name':'Money','namespace':'lib','fields':[]}";
    const auto parsed = schema(with_field("'lib.Money'"), {money});
    EXPECT_EQ(parsed->canonical_text(), json(with_field("'lib.Money'")));
    EXPECT_EQ(parsed->normalized_text(), json(with_field("'lib.Money'")));
    EXPECT_EQ(parsed->resolved_text(), json(with_field(money)));
}

TEST(AvroText, RepeatsAnInnerTypeOfAReferenceAndParsesAgain) {
    const std::string inner = "{'type':'enum','name':'E','symbols':['A']}";
    const std::string outer = record("{'name':'e','type':" + inner + "}", "Outer");
    const std::string text = schema(with_field("'E'"), {outer})->canonical_text();
    EXPECT_EQ(text, json(with_field(inner)));
    EXPECT_EQ(schema(text, {outer})->canonical_text(), text);
}

}  // namespace
}  // namespace registry::avro::test
