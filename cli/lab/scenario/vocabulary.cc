#include "cli/lab/scenario/vocabulary.h"

#include <algorithm>

namespace lab {

std::vector<std::string_view> line_starts(bool with_settings) {
    std::vector<std::string_view> out = texts(verbs);
    for (const std::string_view text : texts(damages)) out.push_back(text);
    out.emplace_back("expect");
    if (with_settings) {
        for (const std::string_view text : texts(settings)) out.push_back(text);
        for (const std::string_view text : texts(switches)) out.push_back(text);
        out.insert(out.end(), {"option", "acks", "with"});
    }
    return out;
}

const VerbInfo& verb_info(Verb verb) {
    static constexpr VerbInfo damage{"", Verb::damage_disk, FaultAction::damage_disk,
                                     "damaged the disk of "};
    return verb == Verb::damage_disk ? damage : *std::ranges::find(verbs, verb, &VerbInfo::verb);
}

}  // namespace lab
