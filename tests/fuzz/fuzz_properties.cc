// Any server.properties is either parsed or rejected with a message.
#include <string_view>

#include "common/base/check.h"
#include "common/config/migration.h"
#include "common/config/server_properties.h"
#include "common/config/view.h"

using namespace config;

namespace {

/// The keys that migrate() keeps can be parsed back from its output.
void check_migration(std::string_view text) {
    const auto migration = migrate(text);
    if (!migration.ok()) return;
    const auto again = parse_properties(migration->text);
    CHECK(again.ok()) << again.status();
    size_t next = 0;
    for (const auto& key : migration->keys) {
        if (key.fate == MigratedKey::Fate::ignored) continue;
        CHECK(next < again->size() && (*again)[next].key == key.key) << migration->text;
        ++next;
    }
    CHECK(next == again->size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    ConfigSources sources;
    sources.environment["HOSTNAME"] = "moldau-2.example";
    sources.file_name = "f";
    sources.file_text.assign(reinterpret_cast<const char*>(data), size);
    check_migration(sources.file_text);
    auto read = read_server_properties(sources);
    if (!read.ok()) {
        CHECK(!base::message(read.status()).empty());
        return 0;
    }
    CHECK(!read->listeners.empty() || read->controller_listener);
    const Configs configs = read->configs();
    ConfigView view(configs);
    for (const auto& e : view.all_broker())
        CHECK(!e.value || parse(*e.option, *e.value).ok()) << e.option->name << "=" << *e.value;
    for (const auto& e : view.all_topic(Configs{}))
        CHECK(!e.value || parse(*e.option, *e.value).ok()) << e.option->name << "=" << *e.value;
    return 0;
}
