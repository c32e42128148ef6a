#include "tests/docs/answer.hpp"

#include <algorithm>
#include <array>
#include <regex>
#include <sstream>

namespace drover::docs {
namespace {

constexpr std::string_view anything = "...";

bool is_digit(char one) { return one >= '0' && one <= '9'; }

// Replaces times, sizes, IDs and addresses by "#", because they differ from run to run. Numbers
// below 100 are usually counts, so they are kept.
std::string comparable(const std::string& word) {
    const bool is_number = std::ranges::all_of(word, is_digit);
    if (is_number && word.size() <= 2) return word;
    static const std::regex id{"[^a-z0-9]*[0-9a-f]{8}[^a-z0-9]*"};
    const bool is_id = std::regex_match(word, id);
    return is_id || std::ranges::any_of(word, is_digit) ? "#" : word;
}

std::string comparable_line(const std::string& line) {
    std::istringstream words{line};
    std::string result;
    for (std::string word; words >> word;) {
        // The wildcard "..." may be at either end of a word.
        std::string plain = word;
        const bool open_begin = plain.starts_with(anything);
        if (open_begin) plain.erase(0, anything.size());
        const bool open_end = plain.ends_with(anything);
        if (open_end) plain.erase(plain.size() - anything.size());
        if (!result.empty()) result += ' ';
        result += (open_begin ? "..." : "") + (plain.empty() ? "" : comparable(plain)) +
                  (open_end ? "..." : "");
    }
    return result;
}

// Returns true if `printed` contains the words of `shown`. A page may show only part of a line.
bool fits(const std::string& shown, const std::string& printed) {
    const std::string expected = " " + shown + " ";
    const std::string line = " " + printed + " ";
    std::size_t at = 0;
    std::size_t from = 0;
    while (from != std::string::npos) {
        const auto next = expected.find(anything, from);
        const auto part = expected.substr(from, next - from);
        at = line.find(part, at);
        if (at == std::string::npos) return false;
        // The space at the end of one part may also be the start of the next part.
        at += part.size() - (part.ends_with(' ') ? 1 : 0);
        from = next == std::string::npos ? next : next + anything.size();
    }
    return true;
}

}  // namespace

std::string missing_line(const std::vector<std::string>& shown, const std::string& printed) {
    std::istringstream lines{printed};
    for (const auto& line : shown) {
        const std::string expected = comparable_line(line);
        if (expected.empty() || expected == anything) continue;
        bool found = false;
        for (std::string one; !found && std::getline(lines, one);) {
            found = fits(expected, comparable_line(one));
        }
        if (!found) return line;
    }
    return {};
}

bool is_read_only(const std::string& command) {
    static const std::regex looks{
        R"(\b(status|list|list-peers|members|inspect|logs|stats|info|health|history|)"
        R"(curl|grep|^cat)\b)"};
    return std::regex_search(command, looks);
}

}  // namespace drover::docs
