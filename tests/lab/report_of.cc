// lab_report_of DIRECTORY: reads a run in the format of report.json from standard input, and writes
// its report to DIRECTORY.
#include <cstdio>
#include <iostream>
#include <iterator>

#include "cli/lab/report/json.h"
#include "cli/lab/report/write.h"

int main(int, char** argv) {
    const std::string json(std::istreambuf_iterator<char>(std::cin), {});
    const auto run = lab::read_run(json);
    const base::Status status = run.ok() ? lab::write_report(*run, argv[1]) : run.status();
    if (!status.ok()) std::fprintf(stderr, "%s\n", base::message(status).c_str());
    return status.ok() ? 0 : 1;
}
