// What is written from a program's description.
#pragma once

#include <string>
#include <vector>

#include "docs/writer/program.hpp"

namespace drover::manual {

// The reference page, docs/reference/command-line.md.
[[nodiscard]] std::string markdown_page(const std::vector<Program>& programs);

struct Page {
    std::string name;  // "drover-job.1"
    std::string text;
};

// Pages for `man`: one for the program, and one for each noun.
[[nodiscard]] std::vector<Page> man_pages(const Program& program);

// A completion for bash.
[[nodiscard]] std::string bash_completion(const Program& program);

}  // namespace drover::manual
