#include "broker/access/file_stamps.h"

#include <sys/stat.h>

namespace broker {

std::string stamps_of(const std::vector<std::string>& files) {
    std::string out;
    for (const std::string& file : files) {
        struct stat found {};
        if (::stat(file.c_str(), &found) != 0) out += "gone;";
        else
            out += std::to_string(found.st_ino) + "," + std::to_string(found.st_size) + "," +
                   std::to_string(found.st_mtim.tv_sec) + "." +
                   std::to_string(found.st_mtim.tv_nsec) + ";";
    }
    return out;
}

}  // namespace broker
