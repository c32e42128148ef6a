// `write_manual`, the build tool that generates parts of the manual, man pages and completion.
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>

#include "docs/writer/formats.hpp"
#include "docs/writer/tables.hpp"

namespace drover::manual {
namespace {

namespace fs = std::filesystem;

bool write(const fs::path& path, const std::string& text) {
    std::error_code error;
    if (path.has_parent_path()) fs::create_directories(path.parent_path(), error);
    std::ofstream out{path, std::ios::binary};
    out << text << std::flush;
    if (!out)
        std::cerr << path.string() << ": cannot be written; check the directory's permissions\n";
    return out.good();
}

bool write_installed(const fs::path& folder) {
    for (const Program& program : {describe_drover(), describe_sim()}) {
        for (const Page& page : man_pages(program)) {
            if (!write(folder / "man1" / page.name, page.text)) return false;
        }
        if (!write(folder / "bash-completion" / program.name, bash_completion(program)))
            return false;
    }
    return true;
}

bool write_table(const fs::path& path, const GeneratedTable& table) {
    std::ostringstream text;
    text << std::ifstream{path, std::ios::binary}.rdbuf();
    if (const auto page = with_current_rows(table, text.str())) return write(path, *page);
    std::cerr << path.string() << ": cannot be read, or lacks that table\n";
    return false;
}

int main_(const std::vector<std::string>& arguments) {
    if (arguments.size() == 2 && arguments[0] == "page")
        return write(arguments[1], markdown_page({describe_drover(), describe_sim()})) ? 0 : 1;
    if (arguments.size() == 2 && arguments[0] == "installed")
        return write_installed(arguments[1]) ? 0 : 1;
    for (const GeneratedTable& table : generated_tables()) {
        if (arguments.size() == 2 && arguments[0] == table.name)
            return write_table(arguments[1], table) ? 0 : 1;
    }
    std::cerr << "Usage: write_manual page <file>: the whole of docs/reference/command-line.md\n"
                 "       write_manual installed <folder>: man1 and bash-completion, for packages\n";
    for (const GeneratedTable& table : generated_tables())
        std::cerr << "       write_manual " << table.name << " <file>: its table in " << table.page
                  << "\n";
    return 1;
}

}  // namespace
}  // namespace drover::manual

int main(int argc, char** argv) { return drover::manual::main_({argv + 1, argv + argc}); }
