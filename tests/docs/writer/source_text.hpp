// Reads the files of the repository for the tests that compare the manual with the code.
#pragma once

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

namespace drover::manual {

[[nodiscard]] inline std::filesystem::path source_path(const std::filesystem::path& path) {
    return DROVER_SOURCE_DIR / path;
}

[[nodiscard]] inline std::string source_text(const std::filesystem::path& path) {
    std::ostringstream text;
    text << std::ifstream{source_path(path), std::ios::binary}.rdbuf();
    return text.str();
}

}  // namespace drover::manual
