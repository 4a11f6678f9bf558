// `moldau lab test`: a failover test of the user's own program.
#include <filesystem>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cli/lab/commands/lab.h"
#include "cli/lab/commands/outcome.h"
#include "cli/lab/scenario/words.h"
#include "cli/schemas/schema_file.h"
#include "cli/terminal/shell_quote.h"
#include "common/base/text_file.h"

namespace lab {
namespace {

constexpr const char* exactly_once = "exactly-once";
constexpr const char* at_least_once = "at-least-once";

struct TestCommand {
    std::string format = "table";
    std::vector<std::string> program;
    std::string input, output;
    std::string match = "key";
    std::string expect = exactly_once;
    bool any_order = false;
    std::string records, schema, scenario, report, keep;
    std::optional<int> rate;

    base::Status run() const {
        return run_and_report(settings(), report,
                              format == "json" ? cli::Format::json : cli::Format::table);
    }

    base::Result<Settings> settings() const {
        if (input == output) return base::invalid("--input and --output must be different topics");
        Settings out{.seed = draw_seed(), .command = command(), .keep = keep};
        ASSIGN_OR_RETURN(out.scenario, read_scenario());
        if (rate) out.scenario.rate = *rate;
        ASSIGN_OR_RETURN(auto inputs, make_records(out.scenario.partitions));
        out.program = {program, input, std::move(inputs), {expect == at_least_once, any_order}};
        return out;
    }

    base::Result<Scenario> read_scenario() const {
        std::string name(program_scenario().name), text(program_scenario().text);
        if (!schema.empty()) text.append("\n").append(registry_faults());
        if (!scenario.empty()) {
            name = std::filesystem::path(scenario).stem();
            ASSIGN_OR_RETURN(text, base::read_text_file(scenario));
        }
        text = absl::StrReplaceAll(plain_text(text), {{"{input}", input}, {"{output}", output}});
        Scenario defaults;
        defaults.partitions = 3;
        defaults.rate = 100;
        auto parsed = parse_scenario(name, text, std::move(defaults));
        if (!parsed.ok()) return base::invalid(scenario + ", " + base::message(parsed.status()));
        for (const Instruction& step : parsed->instructions)
            if (step.text.find('{') != std::string::npos)
                return base::invalid(scenario + ", `" + step.text +
                                     "`: only {input} and {output} are replaced");
        return parsed;
    }

    base::Result<std::shared_ptr<load::ProgramRecords>> make_records(int32_t partitions) const {
        load::ProgramRecords::Setup setup{.output_topic = output, .partitions = partitions};
        ASSIGN_OR_RETURN(setup.match, load::RecordMatch::parse(match));
        if (!records.empty()) {
            ASSIGN_OR_RETURN(const std::string text, base::read_text_file(records));
            setup.templates = absl::StrSplit(text, absl::ByAnyChar("\r\n"), absl::SkipWhitespace());
            if (setup.templates.empty()) return base::invalid(records + " has no record");
        }
        if (!schema.empty()) {
            ASSIGN_OR_RETURN(setup.schema, cli::read_schema_file(schema, std::nullopt));
            if (setup.match.reads_value() && setup.schema->type != registry::SchemaType::Json)
                return base::invalid(
                    "--match field: reads only JSON\nWith this schema, match by key or by header.");
        }
        auto made = load::ProgramRecords::make(std::move(setup));
        if (!made.ok()) return base::invalid(records + ", " + base::message(made.status()));
        return made;
    }

    /// The command line that repeats the run.
    std::string command() const {
        std::vector<std::string> words{"moldau", "lab", "test"};
        const auto add = [&](const char* option, const std::string& value, const char* usual) {
            if (value != usual) words.insert(words.end(), {option, value});
        };
        add("--input", input, "");
        add("--output", output, "");
        add("--match", match, "key");
        add("--expect", expect, exactly_once);
        add("--records", records, "");
        add("--schema", schema, "");
        add("--scenario", scenario, "");
        add("--rate", rate ? std::to_string(*rate) : "", "");
        if (any_order) words.emplace_back("--any-order");
        words.emplace_back("--");
        words.insert(words.end(), program.begin(), program.end());
        return cli::shell_command(words);
    }
};

}  // namespace

void add_lab_test(CLI::App& lab, cli::Chosen& chosen) {
    auto [command, test] = cli::add_command<TestCommand>(
        lab, chosen, "test", "Take your own program through faults, and check its output");
    command
        ->add_option("COMMAND", test->program,
                     "After --: your program, which gets the brokers in KAFKA_BOOTSTRAP_SERVERS")
        ->required();
    command->add_option("--input", test->input, "The topic that it reads")
        ->type_name("TOPIC")
        ->required();
    command->add_option("--output", test->output, "The topic that gets one record for each input")
        ->type_name("TOPIC")
        ->required();
    command
        ->add_option("--match", test->match,
                     "What an output shares with its input: key, header:NAME or field:NAME")
        ->capture_default_str();
    command->add_option("--expect", test->expect, "Whether an input may have several outputs")
        ->check(CLI::IsMember({exactly_once, at_least_once}))
        ->capture_default_str();
    command->add_flag("--any-order", test->any_order, "Allow outputs to overtake each other");
    command
        ->add_option("--records", test->records,
                     "A file of input records as JSON lines, in which {n} is a record's number")
        ->type_name("FILE");
    command
        ->add_option("--schema", test->schema,
                     "Encode the input's values with this schema, and let the registry fail too")
        ->type_name("FILE");
    command->add_option("--scenario", test->scenario, "A file with other faults than the usual")
        ->type_name("FILE");
    command->add_option("--rate", test->rate, "Input records a second (default: 100)")
        ->check(CLI::Range(1, 10'000));
    command->add_option("--report", test->report,
                        "The folder for report.html, report.json and junit.xml (default: in "
                        "lab-report)");
    command->add_option("--keep", test->keep,
                        "A folder for logs and data, which stays in any case");
    // Elsewhere its long name is --output.
    command->add_option("-o,--format", test->format, "Output format")
        ->check(CLI::IsMember({"table", "json"}))
        ->capture_default_str();
}

}  // namespace lab
