#include "sim/scenario/reader/yaml_document.hpp"

#include <yaml-cpp/eventhandler.h>

#include <sstream>
#include <utility>

#include "sim/scenario/reader/section.hpp"

namespace drover::sim {
namespace {

constexpr int depth_max = 32;

class Shape final : public YAML::EventHandler {
public:
    void OnDocumentStart(const YAML::Mark& mark) override {
        if (++documents_ > 1) refuse(mark, "a scenario is one document: a second one begins here");
    }
    void OnDocumentEnd() override {}
    void OnNull(const YAML::Mark&, YAML::anchor_t) override {}
    void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override {
        refuse(mark, "aliases are not supported: write the value out");
    }
    void OnScalar(const YAML::Mark&, const std::string&, YAML::anchor_t,
                  const std::string&) override {}
    void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                         YAML::EmitterStyle::value) override {
        enter(mark);
    }
    void OnSequenceEnd() override { --depth_; }
    void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                    YAML::EmitterStyle::value) override {
        enter(mark);
    }
    void OnMapEnd() override { --depth_; }

private:
    [[noreturn]] static void refuse(const YAML::Mark& mark, const char* why) {
        throw ReadingError{{mark.line + 1, mark.column + 1}, why};
    }
    void enter(const YAML::Mark& mark) {
        if (++depth_ > depth_max) refuse(mark, "nested too deeply: no scenario needs 32 levels");
    }

    int depth_{0};
    int documents_{0};
};

std::string with_line_feeds(std::string text) {
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '\r' && text[at + 1] != '\n') text[at] = '\n';
    }
    return text;
}

// The parser's own error names neither the character nor, in most cases, its line.
void refuse_in_indentation(const std::string& text, std::string_view blank, const char* name) {
    std::istringstream lines{text};
    int number = 1;
    for (std::string line; std::getline(lines, line); ++number) {
        std::size_t at = line.find_first_not_of(" -");
        if (blank != "\t") {  // after a key, only a tab counts as a space
            const std::size_t colon = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", at);
            if (colon != std::string::npos && line[colon] == ':') at = colon + 1;
        }
        if (at == std::string::npos || line.compare(at, blank.size(), blank) != 0) continue;
        throw ReadingError{{number, static_cast<int>(at) + 1},
                           std::string{"not valid YAML: replace this "} + name + " by spaces"};
    }
}

// Inside braces, YAML takes the bracket of "holder(alloc=web[0])" for the start of a list.
void refuse_unquoted_target(const std::string& text, const YAML::Mark& mark) {
    const std::size_t begin = text.rfind("holder(", static_cast<std::size_t>(mark.pos));
    if (begin == 0 || begin == text.npos || text[begin - 1] == '"' || text[begin - 1] == '\'')
        return;
    const std::size_t end = text.find_first_of(")\n", begin);
    if (end == text.npos || std::cmp_less(end, mark.pos) || text[end] != ')') return;
    throw ReadingError{{mark.line + 1, mark.column + 1},
                       "not valid YAML: a target with [ needs quotes; write \"" +
                           text.substr(begin, end + 1 - begin) + "\""};
}

}  // namespace

YAML::Node load_document(const std::string& given) {
    const std::string text = with_line_feeds(given);
    std::istringstream first{text};
    Shape shape;
    YAML::Parser parser{first};
    try {
        while (parser.HandleNextDocument(shape)) {
        }
    } catch (const YAML::Exception& error) {
        refuse_unquoted_target(text, error.mark);
        refuse_in_indentation(text, "\xc2\xa0", "no-break space (U+00A0)");
        refuse_in_indentation(text, "\t", "tab");
        throw;
    }
    return YAML::Load(text);
}

}  // namespace drover::sim
