// Checks docs/reference/job-specification.md against the code: whether each attribute has an effect
// (`effects.hpp`), and what its default is (`canonicalise`).
#include "tests/engine/jobspec/manual.hpp"

#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <set>

#include "engine/jobspec/effects.hpp"
#include "engine/jobspec/field_map.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/json.hpp"

namespace drover::jobspec {
namespace {

// Attribute and block names with their parent block, such as "update.canary".
using Names = std::set<std::string>;

struct Parts {
    Names working, idle;
};

Parts read_page() {
    Parts page;
    for (const manual::Row& row : manual::rows()) {
        const auto names = manual::quoted_words(row.cells.at(0));
        const std::string block = manual::block_of(row);
        if (row.heading == "What has no effect") {
            for (const auto& part : manual::quoted_words(row.cells.at(1)))
                page.idle.insert(names.at(0) + "." + part);
        } else if (row.heading == "Connect") {
            for (const auto& parent : names) {
                for (const auto& part : manual::quoted_words(row.cells.at(1)))
                    page.working.insert(parent + "." + part);
            }
        } else if (!block.empty()) {
            for (const auto& name : names) page.working.insert(block + "." + name);
        }
    }
    return page;
}

// Collects every job-file attribute and block that is reachable through blocks that have an effect.
Parts read_code() {
    Parts code;
    const std::function<void(const std::string&, const google::protobuf::Descriptor&)> walk =
        [&](const std::string& block, const google::protobuf::Descriptor& type) {
            for (const auto& [name, field] : field_map_of(type).fields) {
                const std::string path = block + "." + name;
                const bool works = has_effect(*field).value_or(false);
                const bool is_new = (works ? code.working : code.idle).insert(path).second;
                const bool plain =
                    form_of(*field) == FieldForm::attribute || form_of(*field) == FieldForm::pairs;
                if (works && is_new && !plain) walk(name, *field->message_type());
            }
        };
    walk("job", *schema::Job::descriptor());
    return code;
}

void expect_all_in(const Names& some, const Names& all, const std::string& otherwise) {
    for (const std::string& name : some) EXPECT_TRUE(all.contains(name)) << name << otherwise;
}

TEST(Manual, says_of_every_attribute_whether_it_has_an_effect) {
    const Parts page = read_page();
    const Parts code = read_code();
    ASSERT_GT(code.working.size(), 100U);
    const Names& described = page.working;
    expect_all_in(code.working, described,
                  " has an effect: describe it in docs/reference/job-specification.md");
    expect_all_in(
        described, code.working,
        " is described in docs/reference/job-specification.md as if it had an effect, which "
        "engine/jobspec/effects.cpp denies");
    expect_all_in(code.idle, page.idle,
                  " has no effect: name it in that table of docs/reference/job-specification.md");
    expect_all_in(
        page.idle, code.idle,
        " has no effect by docs/reference/job-specification.md, and engine/jobspec/effects.cpp "
        "says otherwise");
}

// A job with one block of each kind. A comment in each block marks where to insert attributes.
constexpr std::string_view empty_blocks = R"(job "j" {
  #job
  periodic {
    #periodic
  }
  parameterized {
    #parameterized
  }
  group "g" {
    #group
    update {
      #update
    }
    migrate {
      #migrate
    }
    disconnect {
      #disconnect
    }
    restart {
      #restart
    }
    reschedule {
      #reschedule
    }
    ephemeral_disk {
      #ephemeral_disk
    }
    scaling {
      max = 9
      #scaling
    }
    constraint {
      #constraint
    }
    affinity {
      #affinity
    }
    spread {
      #spread
    }
    network {
      #network
      port "p" {
        #port
      }
    }
    task "t" {
      #task
      lifecycle {
        #lifecycle
      }
      logs {
        #logs
      }
      resources {
        #resources
        numa {
          #numa
        }
      }
    }
  }
})";

std::string canonical(const std::string& block, const std::string& attribute,
                      const std::string& type) {
    std::string text{empty_blocks};
    for (const auto& [place, what] :
         {std::pair{"#" + block + "\n", attribute}, std::pair{std::string{"#job\n"}, type}}) {
        const auto at = text.find(place);
        if (at != text.npos && !what.empty()) text.insert(at, what + "\n");
    }
    auto parsed = parse_hcl(Source{"job.hcl", text}, {});
    EXPECT_TRUE(parsed) << text << (parsed ? "" : hcl::to_text(parsed.error()));
    if (!parsed) return {};
    canonicalise(parsed->job);
    return schema::to_json(parsed->job);
}

// Setting an attribute to its documented default must give the same job as omitting it.
TEST(Manual, names_the_defaults) {
    int compared = 0;
    for (const manual::Row& row : manual::rows()) {
        const std::string block = manual::block_of(row);
        if (block.empty() || empty_blocks.find("#" + block + "\n") == empty_blocks.npos) continue;
        for (std::size_t column = 1; column < row.head.size(); ++column) {
            if (!row.head[column].starts_with(" Default")) continue;
            const std::string type =
                row.head[column] == " Default for batch " ? "type = \"batch\"" : "";
            const auto values = manual::quoted_words(row.cells.at(column));
            if (values.empty() || !row.cells[column].starts_with(" `")) continue;
            for (const auto& name : manual::quoted_words(row.cells[0])) {
                EXPECT_EQ(canonical(block, name + " = " + values[0], type),
                          canonical(block, "", type))
                    << block << "." << name << " is not " << values[0] << " by default";
                ++compared;
            }
        }
    }
    EXPECT_GT(compared, 60);
}

}  // namespace
}  // namespace drover::jobspec
