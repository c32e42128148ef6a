#include "docs/writer/text.hpp"

namespace drover::manual {

std::string replaced(std::string text, std::string_view what, std::string_view by) {
    for (auto at = text.find(what); at != std::string::npos; at = text.find(what, at + by.size()))
        text.replace(at, what.size(), by);
    return text;
}

std::string ignored_options_text(const Command& command) {
    std::string names;
    for (const std::string& name : command.ignored_options)
        names += (names.empty() ? "`" : ", `") + name + "`";
    return "For compatibility with Nomad, `" + command.name +
           "` also accepts the following options, but ignores them with a warning: " + names + ".";
}

}  // namespace drover::manual
