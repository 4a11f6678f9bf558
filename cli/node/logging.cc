#include "cli/node/logging.h"

#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>

#include "cli/node/service_manager.h"

namespace cli {

void log_to_stderr(const std::string& level) {
    auto logger = spdlog::stderr_color_mt("moldau");
    logger->set_level(spdlog::level::from_str(level));
    logger->set_pattern(logs_to_journal() ? "%l %v" : "%Y-%m-%d %H:%M:%S.%e %^%l%$ %v");
    logger->flush_on(spdlog::level::info);
    spdlog::set_default_logger(std::move(logger));
}

}  // namespace cli
