// `write_manual`, the build tool that generates parts of the manual, man pages and completion.
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>

#include "docs/writer/formats.hpp"
#include "docs/writer/rights.hpp"
#include "docs/writer/waits.hpp"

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

bool write_table(const fs::path& path, const auto& with_current_table) {
    std::ostringstream text;
    text << std::ifstream{path, std::ios::binary}.rdbuf();
    if (const auto page = with_current_table(text.str())) return write(path, *page);
    std::cerr << path.string() << ": cannot be read, or lacks that table\n";
    return false;
}

int main_(const std::vector<std::string>& arguments) {
    if (arguments.size() == 2 && arguments[0] == "page")
        return write(arguments[1], markdown_page({describe_drover(), describe_sim()})) ? 0 : 1;
    if (arguments.size() == 2 && arguments[0] == "installed")
        return write_installed(arguments[1]) ? 0 : 1;
    if (arguments.size() == 2 && arguments[0] == "rights")
        return write_table(arguments[1], with_current_rights) ? 0 : 1;
    if (arguments.size() == 2 && arguments[0] == "waits")
        return write_table(arguments[1], with_current_waits) ? 0 : 1;
    std::cerr
        << "Usage: write_manual page <file>         the reference page, "
           "docs/reference/command-line.md\n"
           "       write_manual rights <file>       the table of ACL rights in "
           "docs/guides/access-control.md\n"
           "       write_manual waits <file>        the table of waits in docs/guarantees.md\n"
           "       write_manual installed <folder>  man1 and bash-completion, for packages\n";
    return 1;
}

}  // namespace
}  // namespace drover::manual

int main(int argc, char** argv) { return drover::manual::main_({argv + 1, argv + argc}); }
