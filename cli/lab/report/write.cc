#include "cli/lab/report/write.h"

#include "cli/lab/report/json.h"
#include "cli/lab/report/junit.h"
#include "cli/lab/report/page.h"
#include "common/io/disk.h"
#include "common/io/posix_disk.h"

namespace lab {
namespace {

constexpr const char* json_name = "report.json";
constexpr const char* junit_name = "junit.xml";
constexpr const char* page_name = "report.html";

}  // namespace

base::Status write_report(const Run& run, const std::string& directory) {
    const auto disk = io::posix_disk();
    RETURN_IF_ERROR(disk->make_directories(directory));
    const auto write = [&](const std::string& name, const std::string& text) {
        return io::replace_file(*disk, directory + "/" + name, base::as_bytes(text));
    };
    RETURN_IF_ERROR(write(json_name, run_json(run)));
    RETURN_IF_ERROR(write(junit_name, run_junit(run)));
    return write(page_name, run_page(run));
}

base::Status prepare_report(const std::string& directory) {
    const auto disk = io::posix_disk();
    RETURN_IF_ERROR(disk->make_directories(directory));
    for (const char* name : {json_name, junit_name, page_name}) {
        const std::string path = directory + "/" + name;
        RETURN_IF_ERROR(io::replace_file(*disk, path, {}));
        RETURN_IF_ERROR(disk->remove(path));
    }
    return base::ok();
}

}  // namespace lab
