#include "io/curl/xml_texts.hpp"

#include <boost/property_tree/xml_parser.hpp>

#include <algorithm>
#include <sstream>

namespace drover::io {
namespace {

// The parser recurses. AWS sends no comments, in which an end tag could hide.
bool is_shallow(const std::string& xml) {
    constexpr int depth_max = 100;
    int depth = 0;
    for (std::size_t at = xml.find('<'); at != std::string::npos && depth <= depth_max;
         at = xml.find('<', at + 1)) {
        const std::size_t end = xml.find_first_of("<>", at + 1);
        if (end == std::string::npos || xml[end] == '<' || xml[at + 1] == '!' ||
            (xml[at + 1] == '?' && at > 3))
            return false;
        const std::string_view tag = std::string_view{xml}.substr(at, end - at);
        if (tag.contains('\'') ? at > 3 : std::ranges::count(tag, '"') % 2 != 0) return false;
        depth += tag.starts_with("</") ? -1 : tag.ends_with('/') ? 0 : 1;
    }
    return depth <= depth_max;
}

void collect_texts(const boost::property_tree::ptree& parent, std::string_view path,
                   std::vector<std::string>& texts) {
    const std::size_t slash = path.find('/');
    for (const auto& [name, child] : parent) {
        if (name != path.substr(0, slash)) continue;
        slash == std::string_view::npos ? texts.push_back(child.data())
                                        : collect_texts(child, path.substr(slash + 1), texts);
    }
}

}  // namespace

Result<std::vector<std::string>> xml_texts(const std::string& xml, std::string_view path) {
    if (!is_shallow(xml)) return fail(Errc::corrupt, "the response is not the XML that AWS sends");
    try {
        std::istringstream text{xml};
        boost::property_tree::ptree root;
        boost::property_tree::read_xml(text, root);
        std::vector<std::string> texts;
        collect_texts(root, path, texts);
        return texts;
    } catch (const boost::property_tree::xml_parser_error& error) {
        return fail(Errc::corrupt, "the response is not XML: " + error.message());
    }
}

}  // namespace drover::io
