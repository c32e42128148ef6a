#include "agent/cli/terminal.hpp"

namespace drover::agent::cli {

std::optional<std::string> Escapes::pass(std::string_view typed) {
    std::string sent;
    for (const char key : typed) {
        if (escaped_) {
            escaped_ = false;
            if (key == '.') return std::nullopt;
            sent += *escape_;
            if (key == *escape_) continue;
        } else if (begins_line_ && escape_ == key) {
            escaped_ = true;
            begins_line_ = false;
            continue;
        }
        sent += key;
        begins_line_ = key == '\r' || key == '\n';
    }
    return sent;
}

}  // namespace drover::agent::cli
