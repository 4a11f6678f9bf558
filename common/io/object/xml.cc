#include "common/io/object/xml.h"

#include <boost/property_tree/ptree.hpp>
#include <boost/property_tree/xml_parser.hpp>
#include <sstream>

namespace io::object {

namespace {

using Tree = boost::property_tree::ptree;

void flatten(const Tree& tree, const std::string& parent,
             std::vector<std::pair<std::string, std::string>>& out) {
    for (const auto& [name, child] : tree) {
        out.emplace_back(parent + name, child.data());
        flatten(child, parent + name + "/", out);
    }
}

}  // namespace

Xml::Xml(base::View body) {
    std::istringstream text{std::string(base::as_text(body))};
    Tree tree;
    try {
        boost::property_tree::read_xml(text, tree);
    } catch (const boost::property_tree::xml_parser_error&) {
        return;
    }
    flatten(tree, "", texts_);
}

std::vector<std::string> Xml::all(std::string_view path) const {
    std::vector<std::string> out;
    for (const auto& [at, text] : texts_)
        if (at == path) out.push_back(text);
    return out;
}

std::string Xml::first(std::string_view path) const {
    const auto texts = all(path);
    return texts.empty() ? "" : texts.front();
}

}  // namespace io::object
