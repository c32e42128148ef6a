// Builds the texts that tests send, and searches those that they get.
#pragma once

#include <string>

namespace drover::agent::cluster {

inline std::string repeated(const std::string& part, std::size_t times) {
    std::string all;
    while (times-- > 0) all += part;
    return all;
}

inline std::string replaced(std::string text, const std::string& part, const std::string& by) {
    for (std::size_t at = 0; (at = text.find(part, at)) != text.npos; at += by.size())
        text.replace(at, part.size(), by);
    return text;
}

inline std::size_t occurrences(const std::string& text, const std::string& part) {
    std::size_t count = 0;
    for (auto at = text.find(part); at != text.npos; at = text.find(part, at + 1)) ++count;
    return count;
}

}  // namespace drover::agent::cluster
