#include "io/os/bytes.hpp"

#include <boost/algorithm/searching/knuth_morris_pratt.hpp>

namespace drover::os {

// The plain search takes quadratic time, which matters only for a long part.
std::size_t find_bytes(std::string_view text, std::string_view part) {
    if (part.size() <= 32 || part.size() > text.size()) return text.find(part);
    const auto found = boost::algorithm::knuth_morris_pratt_search(text.begin(), text.end(),
                                                                   part.begin(), part.end())
                           .first;
    return found == text.end() ? std::string_view::npos
                               : static_cast<std::size_t>(found - text.begin());
}

std::size_t find_last_byte(std::string_view text, char byte) { return text.rfind(byte); }

}  // namespace drover::os
