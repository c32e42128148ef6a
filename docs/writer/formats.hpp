// Declares the output formats that are generated from a program's description.
#pragma once

#include <string>
#include <vector>

#include "docs/writer/program.hpp"

namespace drover::manual {

// Returns the Markdown reference page, docs/reference/command-line.md.
[[nodiscard]] std::string markdown_page(const std::vector<Program>& programs);

struct Page {
    std::string name;  // "drover-job.1"
    std::string text;
};

// Returns the man pages: one for the program, and one for each command group.
[[nodiscard]] std::vector<Page> man_pages(const Program& program);

// Returns the bash completion script.
[[nodiscard]] std::string bash_completion(const Program& program);

}  // namespace drover::manual
