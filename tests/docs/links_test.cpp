// Tests that every relative link in the manual points to an existing file and heading.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <regex>
#include <set>
#include <string>

namespace drover::docs {
namespace {

namespace fs = std::filesystem;

std::string content_of(const fs::path& file) {
    std::ifstream stream{file};
    return {std::istreambuf_iterator<char>{stream}, {}};
}

// Returns the anchor that GitHub generates for a heading.
std::string anchor_of(const std::string& heading) {
    std::string anchor;
    for (const char one : heading) {
        const auto byte = static_cast<unsigned char>(one);
        if (one == ' ') {
            anchor += '-';
        } else if (std::isalnum(byte) != 0 || one == '-' || one == '_' || byte >= 0x80) {
            anchor += static_cast<char>(std::tolower(byte));
        }
    }
    return anchor;
}

std::set<std::string> anchors_of(const std::string& page) {
    static const std::regex heading{"(^|\n)#+ ([^\n]+)"};
    std::set<std::string> anchors;
    for (std::sregex_iterator found{page.begin(), page.end(), heading}, end; found != end; ++found)
        anchors.insert(anchor_of((*found)[2]));
    return anchors;
}

TEST(Links, lead_to_a_page_and_a_heading_that_exist) {
    static const std::regex link{R"(\]\(([^)#:]*)(#([^)]*))?\))"};
    std::vector<fs::path> pages{DROVER_SOURCE "/README.md"};
    for (const auto& entry : fs::recursive_directory_iterator{DROVER_SOURCE "/docs"})
        if (entry.path().extension() == ".md") pages.push_back(entry.path());
    std::map<fs::path, std::set<std::string>> anchors;  // cached, because std::regex is slow
    for (const auto& page : pages) {
        const std::string text = content_of(page);
        for (std::sregex_iterator found{text.begin(), text.end(), link}, end; found != end;
             ++found) {
            const std::string name = (*found)[1];
            const fs::path target = name.empty() ? page : page.parent_path() / name;
            EXPECT_TRUE(fs::exists(target)) << page << ": " << found->str();
            if (const std::string anchor = (*found)[3]; !anchor.empty()) {
                const auto [entry, is_new] = anchors.try_emplace(target.lexically_normal());
                if (is_new) entry->second = anchors_of(content_of(target));
                EXPECT_TRUE(entry->second.contains(anchor)) << page << ": " << found->str();
            }
        }
    }
}

}  // namespace
}  // namespace drover::docs
