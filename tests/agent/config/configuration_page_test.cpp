// Checks that docs/reference/agent-configuration.md agrees with the configuration parser on every
// key. The heading of a table's first column says what the table holds. "Key in `server`" lists the
// keys of the named blocks, and "Key" lists full key paths. "Block" lists the keys that have no
// effect, and "Flag" lists the command-line flags.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/commands/tables.hpp"
#include "agent/config/keys.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent {
namespace {

const std::string page_name = "docs/reference/agent-configuration.md";

struct Described {
    std::string type, preset;
};

struct Page {
    std::map<std::string, Described> keys;
    std::set<std::string> idle;
    std::set<std::string> flags;
};

std::vector<std::string> quoted_words(std::string_view text) {
    const auto parts = split(text, '`');
    std::vector<std::string> words;
    for (std::size_t i = 1; i + 1 < parts.size(); i += 2) words.emplace_back(parts[i]);
    return words;
}

std::vector<std::string> cells_of(std::string_view row) {
    const auto parts = split(row, '|');
    std::vector<std::string> cells;
    for (std::size_t i = 1; i + 1 < parts.size(); ++i) cells.emplace_back(trimmed(parts[i], " "));
    return cells;
}

std::string full_name(const std::string& block, const std::string& key) {
    return block.empty() ? key : block + "." + key;
}

void read_row(Page& page, const std::string& head, const std::vector<std::string>& cells) {
    auto blocks = quoted_words(head);
    if (blocks.empty()) blocks = {""};
    for (const auto& name : quoted_words(cells[0])) {
        if (head == "Flag") page.flags.insert(name);
        if (head == "Block") {
            for (const auto& key : quoted_words(cells[1])) page.idle.insert(full_name(name, key));
        }
        if (!head.starts_with("Key")) continue;
        for (const auto& block : blocks)
            page.keys[full_name(block, name)] = {cells.at(1), cells.at(2)};
    }
    if (head == "Block" && quoted_words(cells[0]).empty())
        for (const auto& key : quoted_words(cells[1])) page.idle.insert(key);
}

Page read_page() {
    Page page;
    std::ifstream in{DROVER_SOURCE_DIR "/" + page_name};
    std::string head;
    for (std::string line; std::getline(in, line);) {
        if (!line.starts_with("|")) {
            head.clear();
            continue;
        }
        const auto cells = cells_of(line);
        if (head.empty()) {
            head = cells.at(0);
        } else if (!line.starts_with("|--")) {
            read_row(page, head, cells);
        }
    }
    return page;
}

bool says_preset(const std::string& cell, const std::string& type, const std::string& preset) {
    if (preset.empty() || preset == "0" || preset == "0s") return !cell.empty();
    for (const auto& word : quoted_words(cell)) {
        if (word == preset) return true;
        if (type == "duration" && parse_duration(word) == parse_duration(preset)) return true;
    }
    return false;
}

TEST(ConfigurationPage, describes_every_key_that_the_agent_reads_and_no_other) {
    const Page page = read_page();
    std::set<std::string> idle, known;
    for (const auto& key : known_keys()) {
        known.insert(key.path);
        if (!key.has_effect) idle.insert(key.path);
    }
    ASSERT_GT(known.size(), 100U);
    for (const auto& key : known_keys()) {
        if (idle.contains(key.path)) {
            EXPECT_TRUE(page.idle.contains(key.path))
                << key.path << " has no effect: name it in that table of " << page_name;
            continue;
        }
        const auto described = page.keys.find(key.path);
        if (described == page.keys.end()) {
            ADD_FAILURE() << key.path << " (" << key.type << ", default \"" << key.preset
                          << "\") has an effect: describe it in " << page_name;
            continue;
        }
        const auto& [type, preset] = described->second;
        EXPECT_EQ(type, key.type) << key.path << " in " << page_name;
        EXPECT_TRUE(says_preset(preset, type, key.preset))
            << key.path << ": its default is " << key.preset << ", and not " << preset << " as in "
            << page_name;
    }
    for (const auto& [key, described] : page.keys) {
        EXPECT_TRUE(known.contains(key) && !idle.contains(key))
            << key << " is described in " << page_name
            << " as if it had an effect, which agent/config/keys.cpp denies";
    }
    for (const auto& key : page.idle) {
        EXPECT_TRUE(idle.contains(key)) << key << " has no effect by " << page_name
                                        << ", and agent/config/keys.cpp says otherwise";
    }
}

TEST(ConfigurationPage, names_every_flag_of_the_agent) {
    const Page page = read_page();
    const auto commands = cli::agent_commands();
    std::set<std::string> flags;
    for (const auto& flag : commands.at(0).flags) flags.insert("-" + std::string{flag.name});
    EXPECT_EQ(page.flags, flags);
}

}  // namespace
}  // namespace drover::agent
