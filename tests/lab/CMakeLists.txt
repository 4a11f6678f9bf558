# Writes the report of a run that a test has constructed.
add_executable(lab_report_of report_of.cc)
moldau_use_headers(lab_report_of moldau_headers)
target_link_libraries(lab_report_of PRIVATE moldau_lab)
