// Reads a file of the repository.
#pragma once

#include <fstream>
#include <iterator>
#include <string>

namespace drover {

inline std::string source_file(const std::string& path) {
    std::ifstream file{DROVER_SOURCE_DIR "/" + path, std::ios::binary};
    return {std::istreambuf_iterator<char>{file}, {}};
}

}  // namespace drover
