#include "services/registry/formats/avro/compatibility.h"

#include <fmt/core.h>

#include "common/base/contains.h"
#include "services/registry/formats/avro/logical.h"
#include "services/registry/formats/avro/messages.h"

namespace registry::avro {
namespace {

bool is_promotion(Kind from, Kind to) {
    const auto is_number = [](Kind kind) { return kind >= Kind::Int && kind <= Kind::Double; };
    const auto is_text = [](Kind kind) { return kind == Kind::Bytes || kind == Kind::String; };
    return (is_number(from) && is_number(to) && from < to) || (is_text(from) && is_text(to));
}

/// The branch of `reader` in which a resolver puts a primitive, whatever its logical type, or null.
const Type* branch_for_primitive(const Type& reader, const Type& writer) {
    if (const Type* same = reader.branch(writer.name)) return same;
    std::optional<size_t> first;
    for (const Kind kind : {Kind::Long, Kind::Float, Kind::Double, Kind::Bytes, Kind::String}) {
        const auto position = reader.position(kind_name(kind));
        if (position && is_promotion(writer.kind, kind) && (!first || position < first))
            first = position;
    }
    return first ? reader.branches[*first] : nullptr;
}

class Comparison {
  public:
    Comparison(const Type& root, const CompareOptions& options, Budget& budget)
        : root_(root), messages_(options), budget_(budget) {}

    base::Result<Incompatibilities> run(const Type& reader, const Type& writer) {
        if (reads(reader, writer)) return Incompatibilities();
        if (!found_.empty()) return std::move(found_);
        if (!too_deep_) return budget_.error();
        return base::exhausted(fmt::format(
            "the types nest deeper than {} levels, which is the limit of a comparison; flatten "
            "the schema, or set the subject's compatibility to NONE",
            kMaxComparisonDepth));
    }

  private:
    using Pair = std::pair<const Type*, const Type*>;
    /// A pair that is still being compared is assumed to be Compatible.
    enum class Verdict { Compatible, Incompatible, Reported };

    bool stopped() const { return too_deep_ || budget_.exhausted(); }
    /// Whether to continue after a failure, to find more of them.
    bool reporting() const {
        return trials_ == 0 && found_.size() < kMaxIncompatibilities && !stopped();
    }

    /// Returns false. `message` is called only if it is needed.
    template <class Message>
    bool fail(const Message& message) {
        if (!reporting()) return false;
        found_.push_back(message());
        found_.back().path = path_text(root_, path_);
        return false;
    }

    bool reads(const Type& reader, const Type& writer) {
        too_deep_ |= depth_ == kMaxComparisonDepth;
        if (too_deep_ || !budget_.spend()) return false;
        ++depth_;
        const bool ok = reads_by_kind(reader, writer);
        --depth_;
        return ok;
    }

    bool reads_by_kind(const Type& reader, const Type& writer) {
        if (writer.kind == Kind::Union) return reads_all_branches(reader, writer);
        if (reader.kind == Kind::Union) return reads_by_some_branch(reader, writer);
        if (reader.kind != writer.kind && !is_promotion(writer.kind, reader.kind))
            return fail([&] { return messages_.type_mismatch(reader, writer); });
        if (!keeps_meaning(reader, writer))
            return fail([&] { return messages_.logical_mismatch(reader, writer); });
        if (is_named(reader.kind)) return reads_named(reader, writer);
        if (is_primitive(reader.kind)) return true;
        path_.emplace_back();
        const bool ok = reads(*reader.element, *writer.element);
        path_.pop_back();
        return ok;
    }

    bool reads_all_branches(const Type& reader, const Type& writer) {
        bool ok = true;
        for (const Type* branch : writer.branches) {
            if (reader.kind == Kind::Union || may_read(reader, *branch))
                ok &= reads(reader, *branch);
            else ok &= fail([&] { return messages_.outside_union(reader, writer, *branch); });
            if (!ok && !reporting()) break;
        }
        return ok;
    }

    bool reads_by_some_branch(const Type& reader, const Type& writer) {
        if (is_primitive(writer.kind))
            if (const Type* branch = branch_for_primitive(reader, writer))
                return reads(*branch, writer);
        // Usually the branch has kept its name, and then large unions need no search.
        const Type* same = reader.branch(writer.name);
        if (same != nullptr && reads_silently(*same, writer)) return true;
        const Type* closest = same;
        for (const Type* branch : reader.branches) {
            if (stopped()) return false;
            if (branch == same || !may_read(*branch, writer)) continue;
            if (reads_silently(*branch, writer)) return true;
            if (closest == nullptr) closest = branch;
        }
        if (closest == nullptr)
            return fail([&] { return messages_.missing_branch(reader, writer); });
        // The field inside the branch is more useful to report than the branch.
        if (reporting()) reads(*closest, writer);
        return false;
    }

    bool reads_silently(const Type& reader, const Type& writer) {
        ++trials_;
        const bool ok = reads(reader, writer);
        --trials_;
        return ok;
    }

    /// By kind and name alone. Neither is a union.
    bool may_read(const Type& reader, const Type& writer) {
        if (!budget_.spend()) return false;
        if (reader.kind != writer.kind) return is_promotion(writer.kind, reader.kind);
        return reader.name.simple == writer.name.simple ||
               (budget_.spend(reader.aliases.size()) &&
                base::contains(reader.aliases, writer.name));
    }

    bool reads_named(const Type& reader, const Type& writer) {
        const Pair pair(&reader, &writer);
        const auto [entry, is_new] = verdicts_.try_emplace(pair, Verdict::Compatible);
        if (!is_new) {
            if (entry->second != Verdict::Incompatible || !reporting())
                return entry->second == Verdict::Compatible;
            entry->second = Verdict::Reported;
            reads_definition(reader, writer);
            return false;
        }
        const size_t earlier = assumed_.size();
        const Verdict failure = reporting() ? Verdict::Reported : Verdict::Incompatible;
        if (reads_definition(reader, writer)) {
            assumed_.push_back(pair);
            return true;
        }
        entry->second = failure;
        for (; assumed_.size() > earlier; assumed_.pop_back()) verdicts_.erase(assumed_.back());
        return false;
    }

    bool reads_definition(const Type& reader, const Type& writer) {
        if (!may_read(reader, writer))
            return fail([&] { return messages_.name_mismatch(reader, writer); });
        if (reader.kind == Kind::Enum) return reads_symbols(reader, writer);
        if (reader.kind == Kind::Fixed)
            return reader.size == writer.size ||
                   fail([&] { return messages_.size_mismatch(reader, writer); });
        bool ok = true;
        for (const Field& field : reader.fields) {
            path_.push_back({.field = field.name});
            ok &= reads_field(field, writer);
            path_.pop_back();
            if (!ok && !reporting()) break;
        }
        return ok;
    }

    bool reads_symbols(const Type& reader, const Type& writer) {
        if (reader.default_symbol) return true;
        if (!budget_.spend(writer.symbols.size())) return false;
        std::vector<std::string_view> missing;
        for (const std::string_view symbol : writer.symbols)
            if (!reader.position(symbol)) missing.push_back(symbol);
        return missing.empty() || fail([&] { return messages_.missing_symbols(reader, missing); });
    }

    bool reads_field(const Field& field, const Type& writer) {
        if (!budget_.spend(1 + field.aliases.size())) return false;
        std::vector<std::string_view> matches;
        if (writer.position(field.name)) matches.push_back(field.name);
        for (const std::string_view alias : field.aliases)
            if (alias != field.name && writer.position(alias)) matches.push_back(alias);
        if (matches.size() > 1) return fail([&] { return messages_.ambiguous_field(matches); });
        if (matches.empty())
            return field.default_value != nullptr ||
                   fail([&] { return messages_.missing_default(); });
        return reads(*field.type, *writer.fields[*writer.position(matches.front())].type);
    }

    const Type& root_;
    Messages messages_;
    Budget& budget_;
    std::map<Pair, Verdict> verdicts_;
    /// Compatible pairs, oldest first. Each may rest on the assumption about a pair that encloses
    /// it, and is forgotten if that one fails.
    std::vector<Pair> assumed_;
    std::vector<Step> path_;
    size_t depth_ = 0;
    bool too_deep_ = false;
    /// Enclosing attempts of a union's branches, whose failures are not reported.
    size_t trials_ = 0;
    Incompatibilities found_;
};

}  // namespace

base::Result<Incompatibilities> compare_types(const Type& reader, const Type& writer,
                                              const CompareOptions& options, Budget& budget) {
    return Comparison(options.reader_is_new ? reader : writer, options, budget).run(reader, writer);
}

}  // namespace registry::avro
