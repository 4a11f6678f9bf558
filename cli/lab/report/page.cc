#include "cli/lab/report/page.h"

#include "absl/strings/escaping.h"
#include "cli/lab/report/program_text.h"
#include "cli/lab/report/sections.h"
#include "cli/lab/report/timeline.h"
#include "cli/lab/report/verdict.h"
#include "common/security/identity/crypto.h"

namespace lab {

extern const std::string_view theme_css, page_html, report_css, report_js;

namespace {

/// The hash by which the page's Content-Security-Policy allows exactly this text.
std::string source_of(std::string_view text) {
    return "sha256-" + absl::Base64Escape(identity::digest(identity::Hash::sha256, text));
}

}  // namespace

std::string page(std::string_view title, const Html& body) {
    const std::string style = std::string(theme_css) + std::string(report_css);
    return html(page_html, source_of(style), source_of(report_js), title, Html{style}, body,
                Html{std::string(report_js)})
        .markup;
}

std::string run_page(const Run& run) {
    Html body = verdict_section(run);
    body += has_program(run) ? program_section(run) : summary_section(run);
    body += timeline_section(run);
    body += anomalies_section(run);
    body += expectations_section(run);
    // With a program, these would describe only the lab's producer of the input.
    if (!has_program(run))
        body += clients_section(run) + faults_section(run) + partitions_section(run);
    body += repeat_section(run);
    return page(run.scenario + ": " + headline(run), body);
}

}  // namespace lab
