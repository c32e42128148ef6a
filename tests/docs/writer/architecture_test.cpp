// Compares docs/internals/architecture.md with the source tree.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "engine/base/strings.hpp"
#include "tests/docs/writer/source_text.hpp"
#include "tests/tidy/layers.hpp"

namespace drover::manual {
namespace {

std::string architecture() { return source_text("docs/internals/architecture.md"); }

// Returns the part of the page from `first` up to `after`.
std::string passage(std::string_view first, std::string_view after) {
    const std::string page = architecture();
    const std::size_t begin = page.find(first);
    if (begin == std::string::npos) return {};
    return page.substr(begin, page.find(after, begin) - begin);
}

// Returns the layers of `parent` in the notation of layers.cpp. In the page, a layer is indented by
// two blanks, and three or more blanks come before its description.
std::string listed_layers(const std::string& parent) {
    std::vector<std::string> layers;
    for (const std::string& line :
         split<std::string>(passage("\n" + parent + "\n", "\n\n"), '\n')) {
        if (!line.starts_with("  ") || line.starts_with("   ")) continue;
        const std::string folders = line.substr(0, line.find("   "));
        layers.push_back(joined(split(folders, ' ', EmptyParts::skip), " "));
    }
    return joined(layers, " > ");
}

TEST(ArchitecturePage, lists_the_layers_that_the_lint_enforces) {
    for (const auto& [parent, layers] : tidy::layers_by_parent()) {
        if (std::ranges::count(parent, '/') != 1) continue;
        EXPECT_EQ(listed_layers(parent), layers) << parent;
    }
}

// A state machine is a class of the engine with a step that takes the time. It has a boundary of
// its own if the agent includes its header.
std::set<std::string> hosted_state_machines() {
    constexpr std::string_view include = "#include \"engine/";
    std::set<std::string> headers;
    std::filesystem::recursive_directory_iterator file{source_path("agent")};
    for (; file != end(file); ++file) {
        if (file->path().filename() == "node_modules") file.disable_recursion_pending();
        if (file->path().extension() != ".cpp" && file->path().extension() != ".hpp") continue;
        for (const std::string& line : split<std::string>(source_text(file->path()), '\n')) {
            if (line.starts_with(include)) headers.emplace(split(line, '"').at(1));
        }
    }
    std::erase_if(headers, [](const std::string& header) {
        return !source_text(header).contains(" step(Instant now");
    });
    return headers;
}

TEST(ArchitecturePage, names_every_state_machine_that_the_agent_hosts) {
    const std::string section = passage("## Inputs, effects and steps", "\n## Threads");
    const std::set<std::string> headers = hosted_state_machines();
    EXPECT_FALSE(headers.empty());
    for (const std::string& header : headers)
        EXPECT_TRUE(section.contains("`" + header + "`")) << header;
}

TEST(ArchitecturePage, counts_the_rows_of_its_table_of_state_machines) {
    const std::map<std::ptrdiff_t, std::string> numbers{{6, "Six"},  {7, "Seven"}, {8, "Eight"},
                                                        {9, "Nine"}, {10, "Ten"},  {11, "Eleven"}};
    const std::string table = passage("| State machine |", "\n\n");
    const std::string count = numbers.at(std::ranges::count(table, '\n') - 1);
    EXPECT_TRUE(architecture().contains(count + " smaller state machines")) << count;
}

TEST(ArchitecturePage, names_only_source_files_that_exist) {
    for (const std::string& text : split<std::string>(architecture(), '`')) {
        const bool is_in_source =
            tidy::layers_by_parent().contains(text.substr(0, text.find('/') + 1));
        if (!is_in_source || text.find_first_of("* ") != std::string::npos) continue;
        EXPECT_TRUE(std::filesystem::exists(source_path(text))) << text;
    }
}

}  // namespace
}  // namespace drover::manual
