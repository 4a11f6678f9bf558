#include "cli/help/completion.h"

#include <utility>

namespace cli::help {

extern const std::string_view moldau_bash;
extern const std::string_view moldau_fish;
extern const std::string_view moldau_zsh;

namespace {

/// Follows the words of a command line as the parser would, but accepts anything.
class LineReader {
  public:
    explicit LineReader(const Command& root) { out_.command = &root; }

    void read(const std::string& word) {
        if (awaited_ != nullptr) {
            record(*awaited_, word);
            awaited_ = nullptr;
        } else if (word == "--") {
            only_positionals_ = true;
        } else if (is_option(word)) {
            read_option(word);
        } else if (const Command* subcommand = out_.command->command(word)) {
            out_.command = subcommand;
        } else {
            ++positionals_;
        }
    }

    Completion finish(const std::string& word) && {
        out_.typed = word;
        const size_t equals = word.find('=');
        const Argument* positional = next_positional();
        if (awaited_ != nullptr) {
            offer_values(awaited_);
        } else if (is_option(word) && equals != std::string::npos) {
            out_.option = word.substr(0, equals + 1);
            out_.typed = word.substr(equals + 1);
            offer_values(out_.command->option(word.substr(0, equals)));
        } else if (!is_option(word) && positional != nullptr) {
            offer_values(positional);
        } else if (is_option(word) || out_.command->commands.empty()) {
            offer_options();
        } else {
            for (const Command& child : out_.command->commands)
                out_.candidates.push_back({child.name, child.description});
        }
        return std::move(out_);
    }

  private:
    bool is_option(const std::string& word) const {
        return !only_positionals_ && word.starts_with('-');
    }

    /// --name, --name=value, -n or -nvalue.
    void read_option(const std::string& word) {
        const bool is_long = word.starts_with("--");
        const size_t end = is_long ? word.find('=') : 2;
        const Argument* option = out_.command->option(word.substr(0, end));
        if (option == nullptr || option->value.empty()) return;
        if (end >= word.size()) awaited_ = option;
        else record(*option, word.substr(is_long ? end + 1 : end));
    }

    void record(const Argument& option, const std::string& value) {
        for (const std::string& name : option.names) out_.given[name] = value;
    }

    const Argument* next_positional() const {
        int before = positionals_;
        for (const Argument& positional : out_.command->positionals) {
            if (positional.unlimited || before < positional.count) return &positional;
            before -= positional.count;
        }
        return nullptr;
    }

    void offer_values(const Argument* argument) {
        if (argument == nullptr) return;
        for (const std::string& choice : argument->choices) out_.candidates.push_back({choice, ""});
        if (argument->choices.empty()) out_.value = argument->value;
    }

    void offer_options() {
        for (const Argument& option : out_.command->options)
            for (const std::string& name : option.names)
                if (name.starts_with("--") || name == out_.typed)
                    out_.candidates.push_back({name, option.description});
    }

    Completion out_;
    const Argument* awaited_ = nullptr;  // the option whose value comes next
    int positionals_ = 0;
    bool only_positionals_ = false;
};

}  // namespace

Completion complete(const Command& root, const std::vector<std::string>& words) {
    LineReader reader(root);
    for (size_t i = 0; i + 1 < words.size(); ++i) reader.read(words[i]);
    return std::move(reader).finish(words.empty() ? "" : words.back());
}

std::string_view completion_script(std::string_view shell) {
    return shell == "bash" ? moldau_bash : shell == "zsh" ? moldau_zsh : moldau_fish;
}

}  // namespace cli::help
